"""Compares programs under `java` and on the virtual clock.

Only the last test starts Kafka."""

import functools
import os
import shlex
import subprocess
import sys
import zipfile
from pathlib import Path

from on_kafka import PLACE, printed
from small_programs import new_machine, program, start

from assertions import has, same
from fencepost_player.application.command import parse_command
from fencepost_player.application.programs import prepare, program_of
from fencepost_player.errors import RehearsalError
from fencepost_player.releases.distribution import client_libraries, from_maven

SOURCES = Path(__file__).resolve().parent / "launched"
FOLDER = Path(PLACE.name).resolve() / "my programs"
ONE_SERVER = ["--brokers", "1", "--replicas", "1", "--controllers", "1", "--combined", "--until", "1s"]


def tool(name, *arguments):
    command = [program().runtime.jdk.tool(name), "-J-XX:TieredStopAtLevel=1", *map(str, arguments)]
    subprocess.run(command, cwd=FOLDER, check=True, stdout=subprocess.DEVNULL)


def library(prefix):
    return next((FOLDER / "lib").glob(f"{prefix}-[0-9]*.jar"))


@functools.cache
def classes():
    """Compiles the programs. Returns their class files by their names in a jar."""
    FOLDER.mkdir()
    fetch = ["dependency:copy-dependencies", f"-DoutputDirectory={FOLDER / 'lib'}"]
    subprocess.run(["mvn", "-B", "-q", "-f", SOURCES / "pom.xml", *fetch], check=True, stdout=sys.stderr)
    (FOLDER / "lib/kafka-clients-4.jar").symlink_to(next(j for j in client_libraries("4.4") if "clients" in j.name))
    jars = os.pathsep.join(map(str, FOLDER.glob("lib/*.jar")))
    strict = ["-Xlint:all,-path,-classfile", "-Werror", "-proc:none"]
    tool("javac", *strict, "-cp", jars, "-d", "classes", *SOURCES.glob("*.java"))
    return {f"launched/{each.name}": each.read_bytes() for each in FOLDER.glob("classes/launched/*")}


def jar(name, manifest, files):
    with zipfile.ZipFile(FOLDER / name, "w") as archive:
        archive.writestr(
            "META-INF/MANIFEST.MF", "".join(f"{line}\r\n" for line in ["Manifest-Version: 1.0", *manifest])
        )
        for entry, content in files.items():
            archive.writestr(entry, content)
    return FOLDER / name


def under_java(words):
    command = [program().runtime.jdk.tool("java"), "-XX:TieredStopAtLevel=1", *words]
    done = subprocess.run(command, cwd=FOLDER, capture_output=True, text=True, check=False)
    return done.returncode, answers_in(done.stdout)


def answers_in(output):
    """Leaves out the warnings of libraries, because the log of a play also has standard error."""
    return [line for line in output.splitlines() if ": " in line and not line.startswith(("Mockito ", "WARNING"))]


def launch(machine, words):
    command = parse_command("--client", shlex.join(["java", *words]), FOLDER)
    call = prepare(program_of(command, FOLDER, list, program().runtime), "b1:9092")
    log = Path(f"{len(list(Path().glob('*.log')))}.log")
    return machine.start_application("b", call, log).wait(), answers_in(log.read_text())


def compare(*arguments, starts=1):
    """Also checks that the program changes nothing for another process. Returns the answers."""
    classes()
    words = [*map(str, arguments)]
    code, answers = under_java(words)
    with new_machine() as machine:
        before = start(machine, "Bystander").lines()
        same(len(before), 5)
        for _ in range(starts):
            same(launch(machine, words), (code, answers))
        same(start(machine, "Bystander").lines(), before)
    return answers


@functools.cache
def application_jar():
    """The jar is signed, seals its package, and has files for two releases."""
    files = {name: content for name, content in classes().items() if "Threaded" not in name}
    files |= {"both.txt": "jar", "release.txt": "old", "META-INF/versions/11/release.txt": "new"}
    files["META-INF/services/java.util.concurrent.Callable"] = "launched.Timed"
    (FOLDER / "conf").mkdir()
    for name in ("both.txt", "only.txt"):
        (FOLDER / "conf" / name).write_text("folder")
    manifest = ["Main-Class: launched.ClassPath", "Class-Path: absent.jar conf/ classes/", "Multi-Release: true"]
    manifest += ["Add-Opens: java.base/java.lang", "Implementation-Version: 7", "Sealed: true", "Own: value"]
    path, keys = jar("app.jar", manifest, files), ["-keystore", "keys.p12", "-storepass", "example"]
    tool("keytool", "-genkeypair", *keys, "-alias", "test", "-keyalg", "EC", "-dname", "CN=test")
    tool("jarsigner", *keys, path, "test")
    return path


def test_jar():
    """-jar follows the manifest, and the system class loader is the program's"""
    answers = compare("-jar", "-Dtext=a b", application_jar(), "-ea", "@x")
    has("\n".join(answers), "opened: true", "signers: 1", "package: 7 true", "release: new", "service: true")


def test_options():
    """An argument file gives the class path, assertions and exports"""
    entries = os.pathsep.join(map(str, [FOLDER / "absent", FOLDER / "conf", application_jar()]))
    (FOLDER / "options").write_text(
        f'-cp "{entries}" # a comment\n-Xmx64m -ea:launched... -da:launched.Facts\n'
        "--add-exports java.base/sun.nio.ch=ALL-UNNAMED -Dtext=\"$HOME\\t\\\n  a\"'#b' launched.ClassPath first"
    )
    answers = compare("@options", "second")
    has("\n".join(answers), "opened: false", "assertions: [true, false]", "exported: class", "[first, second]")


def test_loaders():
    """A class uses the virtual clock and its monitors, however it is defined"""
    same([line.split()[-1] for line in compare("-cp", "classes", "launched.Loaders")][:7], ["true"] * 7)


def test_reflection():
    """Reflective calls reach the hooks, and each start finds its own JDBC driver"""
    answers = compare("-Down=true", "-cp", f"classes{os.pathsep}lib/*", "launched.Reflective", starts=2)
    same([line.split()[-1] for line in answers], ["true"] * 7)


def test_late_callee():
    """The play ends if a class from memory shows that its caller has missed a hook"""
    classes()
    with new_machine() as machine:
        try:
            launch(machine, ["-cp", "classes", "launched.Loaders", "late"])
        except RehearsalError as error:
            has(str(error), "defined launched/Threaded$Sleeper from memory after its caller")
        else:
            raise AssertionError("the program ran")


def test_nested_jars():
    """Spring Boot's own launcher loads the nested jars, also after a restart"""
    inner = jar("inner.jar", [], classes()).read_bytes()
    with zipfile.ZipFile(library("spring-boot-loader")) as loader:
        files = {name: loader.read(name) for name in loader.namelist() if name != "META-INF/MANIFEST.MF"}
    manifest = ["Main-Class: org.springframework.boot.loader.launch.JarLauncher", "Start-Class: launched.ClassPath"]
    service = {"BOOT-INF/classes/": "", "BOOT-INF/classes/both.txt": "", "BOOT-INF/lib/inner.jar": inner}
    has("\n".join(compare("-jar", jar("boot.jar", manifest, files | service), starts=2)), "source: jar:nested:")


def test_defaults():
    """The locale, the time zone, the streams and the protocols belong to one start of the program"""
    region = ["-Duser.language=de", "-Duser.country=AT", "-Duser.timezone=Asia/Tokyo"]
    has(compare(*region, "-cp", "classes", "launched.Defaults", starts=2)[0], "de_AT 1,5 Asia/Tokyo")


def test_main_methods():
    """A source file starts as this JDK would start it, and sees the classes of the working directory"""
    classes()
    texts = {"Job": 'class First { public static void main(String[] a) { System.out.println("a: 1"); } } class Job {}'}
    (FOLDER / "Beside.java").write_text("public class Beside { public static int one() { return 1; } }")
    tool("javac", "Beside.java")
    texts["User"] = 'class User { public static void main(String[] a) { System.out.println("a: " + Beside.one()); } }'
    if program().runtime.jdk.feature >= 25:
        texts["Compact"] = 'record Point(int x) {} void main() { IO.println("a: " + new Point(1).x()); }'
        texts["Named"] = 'class First {} class Named { void main(String[] a) { System.out.println("a: 1"); } }'
    for name, text in texts.items():
        (FOLDER / f"{name}.java").write_text(text)
        same(compare(f"{name}.java"), ["a: 1"])


def test_mockito():
    """Mockito attaches, mocked classes stay on the virtual clock, and no other process runs an agent's code"""
    class_path = ["-cp", f"classes{os.pathsep}lib/*"]
    answers = compare(*class_path, "launched.Mocking", starts=2)
    has("\n".join(answers), "spy: true", "retransformed: true", "static: 1970", "name before: b", "name after: changed")
    with new_machine() as machine:
        same(launch(machine, [f"-javaagent:{library('mockito-core')}", *class_path, "launched.Mocking"]), (0, answers))


def test_tested_clients():
    """{kafka} is the code of --kafka-home and --classpath, and an ignored option gets a note"""
    classes()
    home = FOLDER / "kafka"
    (home / "libs").mkdir(parents=True)
    for each in from_maven("4.4").jars:
        (home / "libs" / each.name).symlink_to(each)
    replaced = "org/apache/kafka/common/Uuid.class"
    with zipfile.ZipFile(library("kafka-clients")) as clients:
        fix = jar("fix.jar", [], {replaced: clients.read(replaced)})
    source = PLACE.write(
        "Which.java",
        "class Which { public static void main(String[] a) {"
        ' String path = System.getProperty("java.class.path");'
        " var fixed = org.apache.kafka.common.Uuid.class.getProtectionDomain().getCodeSource().getLocation();"
        ' boolean isTested = path.contains("/kafka/libs/kafka-clients") && fixed.getPath().endsWith("fix.jar");'
        ' System.exit(isTested && ClassLoader.getSystemResource("kafka/Kafka.class") == null ? 0 : 1); } }',
    )
    tested = ["--kafka-version", "4.4", "--kafka-home", str(home), "--classpath", str(fix)]
    code, output = printed("test", *ONE_SERVER, *tested, "--client", f"java -Xmx1g -cp {{kafka}} {source}")
    assert code == 0, output
    has(output, "`-Xmx1g` has no effect")
