"""The options, inputs and outputs that commands share."""
