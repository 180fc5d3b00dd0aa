"""The ways in which a rehearsal can fail. The text of each error is a message for the user."""


class RehearsalError(Exception):
    """The cluster did not boot, or its logs cannot be read."""

    exit_code = 12


class ToolError(RehearsalError):
    """A program has exited with an error."""

    def __init__(self, tool: str, output: str) -> None:
        super().__init__(f"{tool} failed: {output.strip()}")
        self.output = output


class WrongArgumentError(RehearsalError):
    exit_code = 64


class UnavailableError(RehearsalError):
    """This machine lacks a tool or a permission, or Kafka cannot be fetched."""

    exit_code = 69
