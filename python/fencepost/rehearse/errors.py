"""The ways in which a rehearsal can fail. The text of each error is a message for the user."""


class RehearsalError(Exception):
    """The cluster did not boot, or its logs cannot be read."""

    exit_code = 12


class WrongArgumentError(RehearsalError):
    exit_code = 64


class UnavailableError(RehearsalError):
    """This machine lacks a tool or a permission, or Kafka cannot be fetched."""

    exit_code = 69
