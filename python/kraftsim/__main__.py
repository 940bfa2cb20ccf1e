"""`python -m kraftsim` runs the `kraftsim` command, even if its directory is not on PATH."""
import os
import sys
import sysconfig
from pathlib import Path


def main() -> None:
    """Replaces this process with the command. Exits with 1 if the command is not installed with this package."""
    folders = [sysconfig.get_path("scripts"), sysconfig.get_path("scripts", sysconfig.get_preferred_scheme("user")),
               Path(__file__).parents[1] / "bin"]  # the last is where `pip install --target` puts it
    for folder in folders:
        program = os.path.join(folder, "kraftsim")
        if os.access(program, os.X_OK):
            os.execv(program, [program, *sys.argv[1:]])
    sys.exit("kraftsim: cannot find the kraftsim executable; searched " + ", ".join(map(str, folders)))


if __name__ == "__main__":
    main()
