"""The command of --client, its class path, its errors and its topics, without Java."""

import tempfile
import zipfile
from pathlib import Path
from unittest import mock

from parts_test import error_of

from assertions import has, same
from fencepost_player.application import source_file
from fencepost_player.application.argument_file import words_in
from fencepost_player.application.class_path import searched
from fencepost_player.application.command import Command, parse_command
from fencepost_player.application.kafka_entries import kafka_entries
from fencepost_player.application.last_error import last_error
from fencepost_player.application.programs import program_of
from fencepost_player.errors import RehearsalError


def test_command():
    """Options end at the main class, and quoted text stays text"""
    same(
        parse_command("--client", """/opt/jdk/bin/java -Da=b=c -cp 'my app.jar' com.acme.Orders -Dx "a;b" '$(c)'"""),
        Command("--client", "my app.jar", {"a": "b=c"}, "com.acme.Orders", arguments=["-Dx", "a;b", "$(c)"]),
    )


def test_launcher_options():
    """Assertions keep their order, and an option that does less than under `java` gets a note"""
    text = "java -ea -Xmx1g -da:a... --add-opens=m/p=ALL-UNNAMED -XX:+UseZGC -Djavax.net.debug=all -jar -Da a.jar -ea"
    command = parse_command("--client", text)
    same(
        (command.assertions, command.opens, command.jar, command.arguments), (["+", "-a..."], ["m/p"], "a.jar", ["-ea"])
    )
    ignored, unseen = command.notes()
    has(ignored, "`-Xmx1g -XX:+UseZGC` has no effect")
    has(unseen, "`-Djavax.net.debug` may not reach the classes of the JDK")
    same(parse_command("--client", "java -ea -Da=b Main").notes(), [])


def test_argument_file():
    """An argument file has comments, and escapes only inside quotation marks"""
    text = 'a\\b "c\\\\ \\"d\\n" # no "word\n e\'"#\'f "" "open\n"g \\\r\n  h"'
    same(words_in(text), ["a\\b", 'c\\ "d\n', 'e"#f', "", "open", "g h"])


def test_other_commands():
    """Any other command is refused with its cause"""
    for text, words in [
        ("python3 app.py", "fencepost serve"),
        ("java Main | tee log", "cannot have |"),
        ("java --enable-preview Main", "cannot take --enable-preview"),
        ("java -XX:Flags=more Main", "cannot take -XX:Flags=more"),
        ("java --module-path=mods -m a/b.Main", "the module path"),
        ("java --add-opens java.base/java.lang Main", "needs MODULE/PACKAGE=ALL-UNNAMED"),
        ("java -Dfile.encoding=Cp1252 Main", "-Dfile.encoding=Cp1252 cannot work"),
        ("java @absent Main", "@absent cannot be read"),
        ("java app.jar", "write -jar"),
        ("java -cp", "needs a value"),
        ("java -cp app.jar", "no main class"),
        ("java 'Main", "closing quotation"),
    ]:
        error = error_of(parse_command, "--check", text)
        same(error.exit_code, 64)
        has(str(error), "--check: ", words)


def test_class_path():
    """A wildcard and a manifest add jars in Java's order, and a missing part is named"""
    with tempfile.TemporaryDirectory() as name:
        folder = Path(name)
        for path, files in [
            ("a.jar", {"META-INF/MANIFEST.MF": "Class-Path: c.z\r\n ip absent.jar a.jar\r\n"}),
            ("b.jar", {"Main.class": ""}),
            ("c.zip", {"META-INF/MANIFEST.MF": "Premain-Class: Agent\r\n"}),
        ]:
            with zipfile.ZipFile(folder / path, "w") as jar:
                for entry, text in files.items():
                    jar.writestr(entry, text)

        def program(text):
            return program_of(parse_command("--client", text), folder, list, mock.Mock())

        same(
            [each.name for each in searched(program("java -cp 'lib/*:absent:*' Main").entries)],
            ["a.jar", "c.zip", "b.jar"],
        )
        for text, words in [
            ("java -cp b.jar Mian", "has no class Mian"),
            ("java -cp d.jar Main", "d.jar does not exist"),
            ("java -javaagent:c.zip -cp b.jar Main", "not -javaagent:c.zip"),
            ("java -jar b.jar", "no Main-Class"),
            ("java -jar absent.jar", "does not exist"),
        ]:
            has(str(error_of(program, text)), words)


def test_kafka_of_source_tree():
    """{kafka} has the changed classes, and a tree's clients and Streams, but not the libraries of its servers"""
    with tempfile.TemporaryDirectory() as name:
        wanted = ["clients/build/libs/kafka-clients-4.5.0.jar", "tools/build/dependant-libs/log4j-slf4j-impl-2.jar"]
        wanted += ["streams/build/libs/kafka-streams-4.5.0.jar", "streams/build/dependant-libs/rocksdbjni-9.jar"]
        others = ["core/build/libs/kafka_2.13-4.5.0.jar", "core/build/dependant-libs/jose4j-1.jar"]
        for path in (
            Path(name, each) for each in [*wanted, *others, "streams/build/libs/kafka-streams-4.5.0-test.jar"]
        ):
            path.parent.mkdir(parents=True, exist_ok=True)
            zipfile.ZipFile(path, "w").close()
        same(kafka_entries("4.4", Path(name), [Path("fix")]), [Path("fix"), *(Path(name, each) for each in wanted)])


def compilation_of(file_name, text, feature=17):
    """Returns the main class, and the words of each file that javac gets. A mistake fails the compilation."""
    files = {}

    def compiled(_runtime, sources, _class_path):
        files.update({source.name: source.read_text() for source in sources})
        if "mistake" in text:
            raise RehearsalError(f"javac failed: {sources[0]}:1: error")
        return Path("classes")

    with tempfile.TemporaryDirectory() as name, mock.patch.object(source_file, "compiled", compiled):
        Path(name, file_name).write_text(text)
        runtime = mock.Mock(jdk=mock.Mock(feature=feature))
        _, main = source_file.compile_source(Path(name, file_name), runtime, [])
    same({copy.count("\n") for copy in files.values()}, {text.count("\n")})
    return main, {name: " ".join(copy.split()) for name, copy in files.items()}


def test_first_class():
    """A source file runs its first class, whatever the file's name, its comments and its annotations say"""
    for text, main in [
        ("class First { class Inner {} } class Job {}", "First"),
        ("// class No {\n/* package no; class No {} */ package a . b;\nimport a.record.X;\nenum First {}", "a.b.First"),
        ('@A(value = {No.class}, text = "class No {\\"", c = \'}\') final class First<T> {}', "First"),
        ('@A("""\n  " class No {\n  """) record First(int a) {}; interface Job {}', "First"),
        ("interface Größe$1 {} public class Job {}", "Größe$1"),
    ]:
        same(compilation_of("Job.java", text), (main, {"Job.java": " ".join(text.split())}))


def test_later_main_classes():
    """On JDK 25, a file may be a class itself, and a first class without a main method gives way"""
    for text, main in [
        ("record Point(int x) {} void main() {}", "Job"),
        ("class First { /* void main() */ } class Job {}", "Job"),
        ("class First { void main() {} } class Job {}", "First"),
    ]:
        same(compilation_of("Job.java", text, 25)[0], main)


def test_public_classes():
    """javac gets each public class in a file of that name, and its errors name the user's file"""
    text = "import a.B;\nclass First { public int a; }\npublic class Second {}\n@A({1}) public enum Third {}\n"
    files = {
        "Second.java": "import a.B; class First { public int a; } public class Second {}",
        "Third.java": "import a.B; @A({1}) public enum Third {}",
    }
    same(compilation_of("my-app.java", text), ("First", files))
    has(str(error_of(compilation_of, "my-app.java", "public class A { mistake }")), "/my-app.java:1: error")


def test_last_error():
    """The last error is the root cause, and not a later warning or its stack"""
    trace = "java.lang.Error: outer\n\tat A.b(A.java:1)\nCaused by: java.io.IOException: disk\n\t... 3 more\n"
    same(last_error(trace), "java.io.IOException: disk")
    same(last_error(f"\x1b[31mERROR\x1b[0m no order\n[main] WARN retrying\n{trace}"), "ERROR no order")
    same(last_error("INFO started\n"), "")
