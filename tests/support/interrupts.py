"""Sends Ctrl-C to Python calls, with an outcome that does not depend on the speed of the machine."""

import _thread
import threading

import kraftsim


def interrupt_until_partial_result(work, accept=lambda result: True):
    """Returns the Interrupted that `work` raises. A Ctrl-C that arrives before there is a result is repeated."""
    for attempt in range(20):
        try:
            threading.Timer(0.3 * 1.3**attempt, _thread.interrupt_main).start()
            while True:
                work()
        except kraftsim.Interrupted as stopped:
            if accept(stopped.result):
                return stopped
        except KeyboardInterrupt:
            pass
    raise AssertionError("Ctrl-C never left a partial result")
