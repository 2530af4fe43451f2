#!/usr/bin/env python3
"""An adapter for a whole radio system: talkgroups, private calls, texts, places, status codes and commands.

Its kit is made up: a TCP port on this machine, with one log-in and lines of words. Started by the server:

    system.py 7100

On another machine, with the adapter's name, the site's CA, its token and all nodes:

    system.py 7100 PDT ca.pem pdt.token 10.0.0.11:8443 10.0.0.12:8443 10.0.0.13:8443
"""
import contextlib, itertools, json, os, pathlib, select, signal, socket, ssl, sys, threading, time, urllib.parse, uuid

kit = socket.create_connection(("127.0.0.1", int(sys.argv[1])))
lock = threading.RLock()
server = None  # writes to the server; None: there is none
unstored = {}  # inputs that the server hasn't stored yet, by ID
texts = {}     # the IDs of the texts that the kit was given; True: it has sent the text
calls = {}     # the private calls' names, by radio
keyed = {}     # the time of the last speech, by route: G and a talkgroup, or I and a radio
COMMANDS = {"check": "PING", "locate": "POLL", "stun": "STUN", "revive": "WAKE"}


def to_kit(*words):
    with lock:
        kit.sendall(" ".join(words).encode() + b"\n")


def say(**line):
    with lock, contextlib.suppress(OSError):  # reading finds out that the server has gone
        if server:
            server(json.dumps(line).encode() + b"\n")


def keep(kind, radio, **fields):
    line = {"type": kind, "id": uuid.uuid4().hex, "from": radio, "time": time.time(), **fields}
    unstored[line["id"]] = line
    say(**line)


def unkey(route):
    if keyed.pop(route, None):
        to_kit("REL", route)


def from_kit(verb, a="", b="", c=""):
    where = {"talkgroup": a[1:]} if a[:1] == "G" else {"call": calls.get(a[1:], "over")}
    match verb:
        case "PTT": say(type="talk", **where, **{"from": b})
        case "PCM": say(type="speech", **where, data=b)
        case "REL": say(type="end", **where)
        case "ON": say(type="register", stunned=b == "STUNNED", **{"from": a})
        case "OFF": say(type="leave", **{"from": a})
        case "SDS": keep("text", a, text=bytes.fromhex(b).decode())
        case "STS": keep("code", a, code=b)
        case "RED": keep("sos", a)
        case "GPS": keep("place", a, lat=float(b), lon=float(c))
        case "CALL": say(type="dial", call=calls.setdefault(a, uuid.uuid4().hex), **{"from": a})
        case "CONN" if a in calls: say(type="answer", call=calls[a])
        case "DISC" if a in calls: say(type="hang", call=calls.pop(a), why=b)
        case "DLV": say(type="receipt", of=a, arrived=True)
        case "ACK":
            if a in texts:
                texts[a] = True
            say(type="ok", id=a)
        case "NAK":
            texts.pop(a, None)
            say(type="error", id=a, why=b)


def from_server(line):
    kind, id_ = line["type"], line.get("id")
    radio = next((r for r, name in calls.items() if name == line.get("call")), "")
    route = "I" + radio if "call" in line else "G" + line.get("talkgroup", "")
    match kind:
        case "start":
            say(type="hello", version=1, role="radio handsets", device="made-up kit", sample_rate=8000,
                can="call check locate stun")
            to_kit("LIST")  # it answers ON for each radio
        case "ok" | "error":
            if kind == "ok" or line.get("final"):
                unstored.pop(id_, None)
            return
        case "text" if id_ not in texts:  # the next node repeats a text that wasn't answered
            texts[id_] = False
            return to_kit("SDS", id_, line["to"], line["text"].encode().hex())
        case "text" if not texts[id_]: return  # its ACK will come
        case "check" | "locate" | "stun" | "revive": return to_kit(COMMANDS[kind], id_, line["to"])
        case "key":
            keyed[route] = time.monotonic()
            to_kit("PTT", route)
        case "speech" if route in keyed:
            keyed[route] = time.monotonic()
            to_kit("PCM", route, line["data"])
        case "unkey": unkey(route)
        case "dial" if line["to"] in calls: return say(type="error", id=id_, why="the radio is in a call")
        case "dial":
            calls[line["to"]] = line["call"]
            to_kit("CALL", line["to"])
        case "answer" if radio: to_kit("CONN", radio)
        case "hang" if radio:
            keyed.pop(route, None)
            del calls[radio]
            to_kit("DISC", radio)
        case "ping" | "text": pass
        case _ if id_: return say(type="error", id=id_, why="unknown type")
    if id_:
        say(type="ok", id=id_)


def serve(lines, write):
    global server
    server = write
    try:
        for line in lines:
            with lock:
                from_server(json.loads(line))
    finally:  # nobody listens any more
        with lock:
            server = None
            for route in list(keyed):
                unkey(route)
            while calls:
                to_kit("DISC", calls.popitem()[0])


def read_kit():
    for line in kit.makefile(encoding="utf-8"):
        with lock:
            from_kit(*line.split())
    os._exit(1)  # the kit has gone: the server, or this machine's service manager, starts us again


def watch():
    """Repeats inputs, and switches transmitters off if the server hangs."""
    while not time.sleep(1):
        with lock:
            for line in list(unstored.values()):
                say(**line)
            for route in [r for r, at in keyed.items() if time.monotonic() - at > 2]:
                unkey(route)


def lines_of(s):
    """Ends after 3 s without a line, since a ping comes each second."""
    rest = b""
    while s.pending() or select.select([s], [], [], 3)[0]:
        with lock:  # TLS breaks if one thread reads while another writes
            if not (data := s.recv(65536)):
                return
        *lines, rest = (rest + data).split(b"\n")
        yield from lines


def connect(name, ca, token_file, node):
    host, port = node.rsplit(":", 1)
    tls, token = ssl.create_default_context(cafile=ca), pathlib.Path(token_file).read_text().strip()
    with tls.wrap_socket(socket.create_connection((host, int(port)), timeout=3), server_hostname=host) as s:
        s.sendall(f"GET /gateways/{urllib.parse.quote(name)}/ HTTP/1.1\r\nHost: {node}\r\nConnection: Upgrade\r\n"
                  f"Upgrade: guantong-adapter\r\nAuthorization: Bearer {token}\r\n\r\n".encode())
        lines = lines_of(s)
        if (head := list(itertools.takewhile(bytes.strip, lines))) == [] or b" 101 " not in head[0]:
            raise OSError(head[:1])
        serve(lines, s.sendall)


signal.signal(signal.SIGTERM, lambda *_: sys.exit())
to_kit("LOGIN")
for job in read_kit, watch:
    threading.Thread(target=job, daemon=True).start()
if len(sys.argv) == 2:
    serve(sys.stdin, lambda line: (sys.stdout.buffer.write(line), sys.stdout.flush()))
for node in itertools.cycle(sys.argv[5:]):
    try:
        connect(*sys.argv[2:5], node)
    except (OSError, ValueError) as error:
        print(node, error, file=sys.stderr)
    time.sleep(0.2)
