"""The system of ten-components.yaml in SimPy, as a check on Faultline's figures and speed.

    pip install simpy
    time python bench/simpy/model.py 30
    time faultline simulate bench/simpy/ten-components.yaml --set duration=30s

The argument is the number of simulated seconds. Times in the model are in milliseconds.
"""

import itertools
import random
import sys
from collections import OrderedDict

import simpy

NETWORK = 0.25
KEYS = range(1, 100_001)
POPULARITY = list(itertools.accumulate(1 / key for key in KEYS))
CACHE_CAPACITY = 10_000

env = simpy.Environment()
random.seed(1)


def machines(instances, cores):
    """Returns an iterator over a component's machines, in round-robin order."""
    return itertools.cycle([simpy.Resource(env, cores) for _ in range(instances)])


webs, auths, catalogs = machines(4, 2), machines(2, 2), machines(3, 2)
order_servers, mailers, caches, dbs = machines(1, 2), machines(1, 4), machines(1, 1), machines(1, 4)
queue_workers = simpy.Resource(env, 10)
cached = OrderedDict()
latencies, hits = [], []


def work(component, time):
    with next(component).request() as core:
        yield core
        yield env.timeout(time)


def exponential(mean):
    return random.expovariate(1 / mean)


def round_trip(handler):
    yield env.timeout(NETWORK)
    succeeded = yield from handler
    yield env.timeout(NETWORK)
    return succeeded


def call(handler, timeout=500):
    attempt = env.process(round_trip(handler))
    yield attempt | env.timeout(timeout)
    return attempt.triggered and attempt.value


def leaf(component, mean):
    yield from work(component, exponential(mean))
    return True


def cache(key, is_write):
    yield from work(caches, 0.05)
    if not is_write:
        hits.append(key in cached)
        if key in cached:
            cached.move_to_end(key)
            return True
    succeeded = yield from call(leaf(dbs, 2))
    cached.pop(key, None)
    if succeeded and not is_write:
        cached[key] = True
        if len(cached) > CACHE_CAPACITY:
            cached.popitem(last=False)
    return succeeded


def catalog(key, is_write):
    yield from work(catalogs, exponential(2))
    return (yield from call(cache(key, is_write)))


def deliver():
    with queue_workers.request() as worker:
        yield worker
        yield from call(leaf(mailers, 10), 5_000)


def jobs():
    env.process(deliver())
    yield from ()
    return True


def orders():
    yield from work(order_servers, exponential(5))
    return (yield from call(jobs()))


def web(key, is_write):
    yield from work(webs, exponential(2))
    return (
        (yield from call(leaf(auths, 1)))
        and (yield from call(catalog(key, is_write)))
        and (not is_write or (yield from call(orders())))
    )


def request():
    start, [key] = env.now, random.choices(KEYS, cum_weights=POPULARITY)
    if (yield from call(round_trip(web(key, random.random() < 0.1)), 1_000)):
        latencies.append(env.now - start)


def users(duration):
    while env.now < duration:
        yield env.timeout(exponential(0.5))
        env.process(request())


env.process(users(1_000 * float(sys.argv[1])))
env.run()
latencies.sort()
p50, p99 = (latencies[int(len(latencies) * rank)] for rank in (0.5, 0.99))
print(f"{len(latencies)} succeeded, mean {sum(latencies) / len(latencies):.2f} ms, p50 {p50:.2f} ms, p99 {p99:.2f} ms")
print(f"cache hit rate {sum(hits) / len(hits):.1%}")
