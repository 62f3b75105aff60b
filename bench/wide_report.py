"""The arithmetic and the text of the wide table."""

from collections.abc import Sequence
from dataclasses import dataclass, field
from statistics import geometric_mean, median

INTERFACES = ("single", "pipelines", "callbacks", "coroutines")
BASELINE = "hiredis"
HIGH = 0.85


@dataclass
class Cell:
    command: str
    size: str
    setup: str
    interface: str
    # The cost of an operation in each round: for hiredis, `after`, and perhaps `before`.
    costs: dict[str, list[float]] = field(default_factory=dict)

    def ratio(self, program: str) -> float:
        """Ratios are taken within each round, so that drift cancels out."""
        return median(own / base for own, base in zip(self.costs[program], self.costs[BASELINE], strict=True))


@dataclass(frozen=True)
class Summary:
    mean: float
    worst: float
    high: int  # the number of cells above HIGH


def summarize(cells: Sequence[Cell], program: str) -> Summary:
    ratios = [cell.ratio(program) for cell in cells]
    return Summary(geometric_mean(ratios), max(ratios), sum(ratio > HIGH for ratio in ratios))


def groups(cells: Sequence[Cell]) -> dict[str, list[Cell]]:
    """Each interface, the totals, and each set-up. Single calls are bound by the kernel, so they stand apart."""
    batched = [cell for cell in cells if cell.interface != "single"]
    found = {name: [cell for cell in cells if cell.interface == name] for name in INTERFACES}
    found |= {"all but single": batched, "all": list(cells)}
    for cell in batched:
        found.setdefault(f"{cell.setup}, all but single", []).append(cell)
    return {name: members for name, members in found.items() if members}


def programs_of(cells: Sequence[Cell]) -> list[str]:
    return [program for program in ("before", "after") if program in cells[0].costs]


def markdown(rows: list[list[str]], labels: int) -> str:
    """A table that is also aligned in a terminal. Its first `labels` columns are text, the others numbers."""
    widths = [max(map(len, column)) for column in zip(*rows)]
    ruler = ["-" * width if i < labels else "-" * (width - 1) + ":" for i, width in enumerate(widths)]
    return "\n".join("| " + " | ".join(text.ljust(width) if i < labels else text.rjust(width)
                                       for i, (text, width) in enumerate(zip(row, widths))) + " |"
                     for row in (rows[0], ruler, *rows[1:]))


def ratios_text(cell: Cell) -> str:
    return " → ".join(f"{cell.ratio(program):.2f}" for program in programs_of([cell]))


def interface_table(cells: Sequence[Cell]) -> str:
    rows: dict[tuple[str, str], list[str]] = {}
    for cell in cells:
        rows.setdefault((cell.command, cell.size), []).append(ratios_text(cell))
    setups = dict.fromkeys(cell.setup for cell in cells)
    return markdown([[cells[0].interface, "size", *setups], *([*name, *texts] for name, texts in rows.items())], 2)


def summary_table(cells: Sequence[Cell]) -> str:
    rows = [["", "cells", "geometric mean", "worst", f"above {HIGH}"]]
    for name, members in groups(cells).items():
        each = [summarize(members, program) for program in programs_of(cells)]
        rows.append([name, str(len(members)), " → ".join(f"{one.mean:.2f}" for one in each),
                     " → ".join(f"{one.worst:.2f}" for one in each), " → ".join(str(one.high) for one in each)])
    return markdown(rows, 1)


def worst_table(title: str, cells: Sequence[Cell], count: int, unit: str) -> str:
    rows = [[title, "size", "set-up", "interface", "ratio", f"{unit} of {BASELINE}", f"{unit} of valkeyxx"]]
    for cell in sorted(cells, key=lambda one: -one.ratio("after"))[:count]:
        rows.append([cell.command, cell.size, cell.setup, cell.interface, ratios_text(cell),
                     *(f"{median(cell.costs[program]):,.2f}" for program in (BASELINE, "after"))])
    return markdown(rows, 4)


def as_text(cells: Sequence[Cell], worst: int, unit: str) -> str:
    """`worst` is the length of the list of the worst cells. That of each interface has a fifth of it."""
    found = groups(cells)
    interfaces = [name for name in INTERFACES if name in found]
    parts = [interface_table(found[name]) for name in interfaces]
    parts += [worst_table(f"worst of {name}", found[name], max(1, worst // 5), unit) for name in interfaces]
    return "\n\n".join([*parts, worst_table("worst of all", cells, worst, unit), summary_table(cells)])
