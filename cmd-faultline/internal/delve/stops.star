# Delve runs this script, which is in Starlark, at the start of faultline debug.

def stop_variable(name):
    return eval(None, '"github.com/hmdsefi/faultline/internal/runner/stops".' + name, {"MaxStringLen": 4096}).Variable.Value

def command_mine(args):
    """Goes from a stop of faultline to your code.

	mine

It selects the innermost frame of the code under test. If a check is about to fail, it steps into the check."""
    thread = state().State.CurrentThread
    if thread == None or thread.Function == None or not thread.Function.Name_.endswith("/stops.trap"):
        return
    if stop_variable("callee") != "":
        dlv_command("continue " + stop_variable("callee"))
    elif stop_variable("hanging"):
        select_hanging(thread.GoroutineID)
    elif stop_variable("caller") == "":
        print("None of your code is running at this stop. 'goroutines -t' shows where it waits; a breakpoint and 'restart' stop in it.")
    else:
        select_frame(thread.GoroutineID, stop_variable("caller"))

def select_frame(goroutine, place):
    for i, frame in enumerate(stacktrace(goroutine, 200).Locations):
        if "%s:%d" % (frame.Location.File, frame.Location.Line) == place:
            dlv_command("frame %d" % i)
            return

# The goroutine that hangs is running or can run. Otherwise it is the one that simulates.
def select_hanging(watcher):
    runnable, running = 1, 2
    chosen = None
    for g in goroutines().Goroutines:
        if g.ID == watcher or g.StartLoc.Function == None or g.StartLoc.Function.Name_.startswith("runtime."):
            continue
        if g.Status in (runnable, running) or chosen == None and "world.(*execution)." in g.StartLoc.Function.Name_:
            chosen = g
    if chosen != None:
        dlv_command("goroutine %d" % chosen.ID)
        dlv_command("stack")

# The command faultline appends wanted_breakpoints. If one of them is missing, the test does not start.
def main():
    if len([b for b in breakpoints().Breakpoints if b.ID > 0]) < wanted_breakpoints:
        print("A breakpoint could not be set. The others are set; 'continue' starts the test.")
        return
    dlv_command("continue")
    command_mine("")
