"""Makes the settings of Log4j for `--log LOGGER=LEVEL`.

The player reads the logs, so the option only ever adds lines. DEBUG and TRACE lines go to standard error. They reach
the same file, but do not make the player look at the cluster, which could move a fault.
"""

import re
from collections.abc import Iterable
from pathlib import Path

from fencepost_player.errors import WrongArgumentError
from fencepost_player.releases.java import LOG4J_1, LOG4J_2, properties_text

_LEVELS = ["ALL", "TRACE", "DEBUG", "INFO", "WARN", "ERROR", "FATAL", "OFF"]
_ROOT = "root"
_LEVEL_LINE = re.compile(r"^log4j\.(?:rootLogger|logger\.(\S+))=(\w+)", re.MULTILINE)

LogLevel = tuple[str, str]  # a logger and its level


def parse_log_level(text: str) -> LogLevel:
    logger, _, level = text.partition("=")
    if not re.fullmatch(r"[\w$-]+(\.[\w$-]+)*", logger) or level.upper() not in _LEVELS:
        raise WrongArgumentError(
            f"--log {text}: expected LOGGER=LEVEL, such as kafka.cluster.Partition=DEBUG or root=TRACE; "
            f"the levels are {', '.join(_LEVELS[1:-1])}"
        )
    return logger, level.upper()


def levels_with(added: Iterable[LogLevel]) -> dict[str, str]:
    """Each logger gets the most verbose level that it or an ancestor has, in the usual settings or in `added`."""
    rows = [*((logger or _ROOT, level) for logger, level in _LEVEL_LINE.findall(LOG4J_1.read_text())), *added]

    def level_of(logger: str) -> str:
        inherited = (level for each, level in rows if each == _ROOT or f"{logger}.".startswith(f"{each}."))
        return min(inherited, key=_LEVELS.index)

    return {logger: level_of(logger) for logger, _ in rows}


def _settings_in(path: Path) -> dict[str, str]:
    lines = (line.partition("=") for line in path.read_text().splitlines() if not line.startswith("#"))
    return {key: value for key, _, value in lines}


def _with_second_appender(usual: dict[str, str]) -> dict[str, str]:
    return usual | {key.replace("appender.out", "appender.verbose"): value for key, value in usual.items()}


def _for_log4j_1(root: str, levels: dict[str, str]) -> dict[str, str]:
    return _with_second_appender(_settings_in(LOG4J_1)) | {
        "log4j.rootLogger": f"{root}, out, verbose",
        "log4j.appender.out.Threshold": "INFO",
        "log4j.appender.verbose.Target": "System.err",
        "log4j.appender.verbose.filter.level": "org.apache.log4j.varia.LevelRangeFilter",
        "log4j.appender.verbose.filter.level.LevelMax": "DEBUG",
        **{f"log4j.logger.{logger}": level for logger, level in levels.items()},
    }


def _for_log4j_2(root: str, levels: dict[str, str]) -> dict[str, str]:
    usual = {key: value for key, value in _settings_in(LOG4J_2).items() if not key.startswith("logger.")}
    settings = _with_second_appender(usual) | {
        "rootLogger.level": root,
        "rootLogger.appenderRef.out.level": "INFO",
        "rootLogger.appenderRef.verbose.ref": "verbose",
        "appender.verbose.name": "verbose",
        "appender.verbose.target": "SYSTEM_ERR",
        "appender.verbose.filter.level.type": "ThresholdFilter",
        "appender.verbose.filter.level.level": "INFO",
        "appender.verbose.filter.level.onMatch": "DENY",
        "appender.verbose.filter.level.onMismatch": "ACCEPT",
    }
    for number, (logger, level) in enumerate(levels.items()):
        settings |= {f"logger.{number}.name": logger, f"logger.{number}.level": level}
    return settings


def write_log_settings(added: Iterable[LogLevel], folder: Path) -> tuple[Path, Path]:
    """Returns the files for Log4j 1 and for Log4j 2."""
    levels = levels_with(added)
    root = levels.pop(_ROOT)
    first, second = folder / LOG4J_1.name, folder / LOG4J_2.name
    first.write_text(properties_text(_for_log4j_1(root, levels)))
    second.write_text(properties_text(_for_log4j_2(root, levels)))
    return first, second
