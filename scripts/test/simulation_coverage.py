#!/usr/bin/env python3
"""Prints how many lines of src/client the simulation has run, by gcov, and fails if they are too few.

    scripts/test/simulation_coverage.py BUILD [--missed]    --missed also lists the lines that have not run

scripts/test/simulation_coverage.sh builds and runs the simulation first.
"""
import collections
import json
import pathlib
import subprocess
import sys

CLIENT = pathlib.Path(__file__).resolve().parents[2] / "src/client"
LEAST_PERCENT = 85
# The public classes, and the hand-over between threads: tests/hand_over and tests/integration cover them.
NOT_COUNTED = ("api/", "engine/threads/", "connection/watched_connections.")


def lines_run(build: pathlib.Path) -> dict[str, dict[int, bool]]:
    """For each file, whether each of its lines with code has run in some translation unit."""
    files: dict[str, dict[int, bool]] = collections.defaultdict(dict)
    for counts in build.glob("tests/simulation/CMakeFiles/valkeyxx_client_simulated.dir/**/*.gcda"):
        report = subprocess.run(["gcov", "--json-format", "--stdout", str(counts)], check=True, capture_output=True)
        for file in json.loads(report.stdout)["files"]:
            path = (build / file["file"]).resolve()
            if not path.is_relative_to(CLIENT):
                continue
            name = path.relative_to(CLIENT).as_posix()
            if name.startswith(NOT_COUNTED):
                continue
            for line in file["lines"]:
                number = line["line_number"]
                files[name][number] = files[name].get(number, False) or line["count"] != 0
    return files


def main() -> int:
    if len(sys.argv) < 2 or sys.argv[2:] not in ([], ["--missed"]):
        sys.exit(__doc__)
    files = lines_run(pathlib.Path(sys.argv[1]).resolve())
    if not files:
        sys.exit(f"{sys.argv[1]} has no counts of gcov: run scripts/test/simulation_coverage.sh")
    folders: dict[str, list[bool]] = collections.defaultdict(list)
    for name, lines in sorted(files.items()):
        folders[name.rpartition("/")[0]] += lines.values()
        missed = [str(number) for number, has_run in sorted(lines.items()) if not has_run]
        if missed and sys.argv[2:]:
            print(f"{name}: {' '.join(missed)}")
    whole = [has_run for results in folders.values() for has_run in results]
    for name, results in [*folders.items(), ("all", whole)]:
        print(f"{name:28} {sum(results):6} of {len(results):6} lines {100 * sum(results) / len(results):6.1f} %")
    if 100 * sum(whole) >= LEAST_PERCENT * len(whole):
        return 0
    print(f"that is less than {LEAST_PERCENT} %: let the simulation use what --missed lists")
    return 1


if __name__ == "__main__":
    sys.exit(main())
