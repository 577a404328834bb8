# The driver of PySyncObj. main.ts describes the protocol.
import json
import queue
import sys
import time

from pysyncobj import FAIL_REASON, SyncObj, SyncObjConf, replicated

directory, number, *addresses = sys.argv[1:]
own = addresses.pop(int(number))

# With the default periods, each command would wait up to 100 ms for its batch.
conf = SyncObjConf(
    journalFile=f"{directory}/journal",
    fullDumpFile=f"{directory}/dump",
    appendEntriesUseBatch=False,
    appendEntriesPeriod=0.002,
    autoTickPeriod=0.001,
    connectionRetryTime=0.1,
)


class Counter(SyncObj):
    def __init__(self):
        super().__init__(own, addresses, conf)
        self.bytes = 0

    @replicated
    def add(self, command):
        self.bytes += len(command)
        return self.bytes


def load(in_flight, seconds):
    # Each load gets the mode that suits it.
    conf.appendEntriesUseBatch = in_flight > 1
    answers, times = queue.SimpleQueue(), []

    def submit():
        sent = time.perf_counter()
        counter.add(b"x" * 100, callback=lambda _, error: answers.put((sent, error)))

    start = time.perf_counter()
    for _ in range(in_flight):
        submit()
    while in_flight > 0:
        sent, error = answers.get()
        if error != FAIL_REASON.SUCCESS:
            sys.exit(f"A command has failed with the reason {error}.")
        now = time.perf_counter()
        times.append(1000 * (now - sent))
        if now < start + seconds:
            submit()
        else:
            in_flight -= 1
    times.sort()
    return [len(times) / (now - start), times[len(times) // 2], times[len(times) * 99 // 100]]


counter = Counter()
while not counter.isReady():
    time.sleep(0.02)
print("ready", flush=True)
for line in sys.stdin:
    count, duration = line.split()
    figures = load(int(count), float(duration)) if counter._isLeader() else None
    print(json.dumps(figures), flush=True)
