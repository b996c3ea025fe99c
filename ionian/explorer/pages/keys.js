// The pages work without this. It adds the arrow keys, shows a step without reloading the page, updates a search, asks for dead ends, and remembers the state of each tab.

/** Each press waits for the page of the one before, whose links it needs. */
let turn = Promise.resolve(), waiting = 0;
function inTurn(work) {
  waiting += 1;
  turn = turn.then(work).catch(reportError).finally(() => (waiting -= 1));
}

addEventListener("keydown", (event) => {
  const to = { ArrowLeft: "prev", ArrowRight: "next" }[event.key];
  if (!to || event.ctrlKey || event.metaKey || event.altKey || event.target.matches("input, select, textarea, .canvas")) return;
  if (event.repeat && waiting) return; // or the page would move on after the key is released
  inTurn(() => {
    const link = document.querySelector(`a[rel=${to}]`);
    return link && follow(link);
  });
});

/** The page at an address; null if the server does not answer. */
async function load(address) {
  try {
    const answer = await fetch(address, { redirect: "manual" });
    return new DOMParser().parseFromString(await answer.text(), "text/html");
  } catch {
    document.querySelector("[role=status]")?.replaceChildren("The server does not answer. Start it again.");
    return null;
  }
}

function scrollToChosen() {
  for (const frame of document.querySelectorAll(".path, .canvas")) {
    const outer = frame.getBoundingClientRect(), inner = frame.querySelector("[aria-current]")?.getBoundingClientRect();
    if (inner) frame.scrollBy(frame.matches(".path") ? 0 : inner.right - outer.left - outer.width * 0.85, inner.top - outer.top - outer.height / 2);
  }
}

/** Let each tab lead back to the state that it showed last in this window. */
function keepPlaces() {
  for (const link of document.querySelectorAll("[data-place]")) {
    if ("own" in link.dataset) sessionStorage.setItem(link.dataset.place, link.getAttribute("href"));
    else link.href = sessionStorage.getItem(link.dataset.place) ?? link.getAttribute("href");
  }
}
keepPlaces();

// A browser may keep a page alive for its Back button, in spite of `no-store`. The spec may have changed since.
addEventListener("pageshow", (event) => {
  if (!event.persisted) return;
  document.body.hidden = true;
  location.reload();
});

/** Make a part of the page equal to another. What stays the same is not laid out again. */
function patch(old, fresh) {
  if (old.isEqualNode(fresh)) return;
  if (old.nodeName !== fresh.nodeName) return old.replaceWith(fresh);
  if (old.nodeType !== Node.ELEMENT_NODE) return void (old.nodeValue = fresh.nodeValue);
  // A spec's own drawing may have animations and controls, which restart when it changes.
  if (fresh.classList.contains("drawing")) return old.replaceWith(fresh);
  for (const name of old.getAttributeNames()) {
    if (!fresh.hasAttribute(name)) old.removeAttribute(name);
  }
  for (const name of fresh.getAttributeNames()) {
    if (old.getAttribute(name) === fresh.getAttribute(name)) continue;
    old.setAttributeNode(fresh.getAttributeNode(name).cloneNode());
  }
  let own = old.firstChild, other = fresh.firstChild;
  while (own || other) {
    const nextOwn = own?.nextSibling, nextOther = other?.nextSibling;
    if (!other) old.removeChild(own);
    else if (!own) old.appendChild(other);
    else patch(own, other);
    own = nextOwn;
    other = nextOther;
  }
}

let wanted = location.search;

/** Show another state of this page. The line with the step stays the same element, so that a screen reader announces it. */
async function show(query) {
  wanted = query;
  const page = await load(location.pathname + query), top = scrollY;
  if (!page || wanted !== query) return;
  if (location.search !== query) history.pushState(null, "", query);
  document.title = page.title;
  const wasDone = document.querySelector(".done"), wasStuck = document.querySelector(".stuck.violated");
  for (const why of page.querySelectorAll(".refused")) why.open = Boolean(document.getElementById(why.id)?.open);
  patch(document.querySelector("main"), page.querySelector("main"));
  // A link that stays may lead elsewhere now, and what was typed belongs to the old state.
  document.querySelector("main :focus")?.blur();
  for (const field of document.querySelectorAll("[type=number]")) field.value = field.defaultValue;
  for (const part of [".tabs", ".now", ".moves"]) document.querySelector(part)?.replaceChildren(...(page.querySelector(part)?.childNodes ?? []));
  keepPlaces();
  // What is done or broken is shown at the top.
  const hasNews = document.querySelector(".violated:not(.stuck), .level .note, .notice, .message") || (!wasDone && document.querySelector(".done")) || (!wasStuck && document.querySelector(".stuck.violated"));
  scrollTo(0, hasNews ? 0 : top);
  scrollToChosen();
  lookAhead();
}

let nextLook;

/** Ask the checker whether a level can still be done, until it answers or the player moves on. */
function lookAhead() {
  clearTimeout(nextLook);
  const address = () => document.querySelector("[data-outlook]")?.dataset.outlook, asked = address();
  if (!asked) return;
  nextLook = setTimeout(async () => {
    const outlook = await fetch(asked, { method: "POST" }).then((answer) => answer.text(), () => "");
    if (address() !== asked) return;
    if (outlook === "pending") lookAhead();
    if (outlook === "dead end") inTurn(() => address() === asked && show(location.search));
  }, 400);
}
lookAhead();

async function follow(link) {
  const again = link.matches(".step") ? `#${link.closest("section").id} :is(.step, summary)` : link.rel ? `a[rel=${link.rel}]` : "[aria-current]:is(.row, .box)";
  const byKeyboard = link.matches(":focus-visible");
  await show(new URL(link.getAttribute("href"), location.href).search);
  if (byKeyboard) (document.querySelector(".done a.button") ?? document.querySelector(again))?.focus({ preventScroll: true });
}

addEventListener("click", (event) => {
  // The first half of a double click has changed the page, so the second would hit something else.
  if (event.detail > 1 && event.target.closest("main :is(a, button)")) return event.preventDefault();
  const link = event.target.closest(".step, .row, .box, .moves a") ?? event.target.closest(".columns tr")?.querySelector(".row");
  if (!link || event.ctrlKey || event.metaKey || event.shiftKey || event.altKey) return;
  event.preventDefault();
  const shown = follow(link);
  inTurn(() => shown);
});
addEventListener("popstate", () => location.search !== wanted && show(location.search));
scrollToChosen();

/** Unfold the lemma or the property that the address names. */
function unfoldTarget() {
  const target = document.querySelector(".lemmas") && document.getElementById(decodeURIComponent(location.hash.slice(1)));
  const folded = target?.closest("details") ?? target?.querySelector(".property > details");
  if (!folded) return;
  folded.open = true;
  target.scrollIntoView();
}
addEventListener("hashchange", unfoldTarget);
unfoldTarget();

async function watch(progress) {
  const page = await load(location.href), now = page?.getElementById("progress");
  if (!page || !progress.isConnected) return;
  if (!now) return location.reload();
  progress.textContent = now.textContent;
  setTimeout(watch, 500, progress);
}

const progress = document.getElementById("progress");
if (progress) {
  // Once the reader leaves, a reload must not bring them back.
  addEventListener("beforeunload", () => progress.remove());
  watch(progress);
}
