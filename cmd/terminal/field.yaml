# The configuration of a field terminal, with its defaults. Unknown keys are errors.

# The directory for the terminal's identity, outbox and journal. Each terminal needs its own.
data: field-data

# A file with the key that encrypts the directory, as 64 hexadecimal digits: (umask 077; openssl rand -hex 32 > FILE).
# The environment variable GUANTONG_KEY may hold the digits instead. Without a key, anybody who finds the terminal
# can read it. Set the key before enrolling. If you lose it, enrol again; unsent messages are then gone.
key_file: ""

# The local HTTP API: a loopback address; empty: none. Callers send the token in DATA/api-token.
listen: 127.0.0.1:7480

# Where the home site's nodes are reached, host:port, instead of what the credential says.
home: []

# While the home can't be reached, the terminal turns to the site above it. These are the node ports of further members
# of the tree, host:port, such as a command vehicle's.
other_sites: []

# The interfaces, such as a mesh radio's, on which the terminal listens for members of the tree. They announce
# themselves if they have nodes.nearby with the same port.
nearby:
  interfaces: []
  port: 7402

# The address of this machine from which the home site is dialled, without a port. Empty: any.
dial_from: ""

# The duty room's telephone number. The screen gives it when an alert can't get through.
duty_number: ""

# Messages are kept this many days.
keep_days: 180

# Bytes of the disk that stay free. Below that, new messages are refused; below a quarter of it, incoming ones too.
reserve: 268435456

# Attachments up to this many bytes are fetched at once, and larger ones when somebody opens them. Thin links carry
# no files.
largest: 2097152

# The source of the terminal's location: gpsd's host:port, or a command that prints "latitude longitude [metres]".
# Without either, the user enters it.
position:
  gpsd: ""
  command: []
  every: 60s        # between two reports; a terminal that hasn't moved sends every tenth only
  moved: 50         # metres

# A Beidou terminal (北斗短报文) at a serial port. It carries messages, alerts and locations when no other link does,
# the urgent first, as often as its card allows.
beidou:
  port: ""          # /dev/serial/by-id/..., or tcp://HOST:PORT of a device server; empty: none
  baud: 115200      # some are set to 19200
  home: 0           # the number of the card at the home site
  above: {}         # the cards of sites above it, for when the home doesn't answer: {42: 4216930}
  bits: 0           # the size of a message, from the contract. 0: what the terminal reports
  frequency: 0      # BDS-3: of the uplink, 1 to 5; 0: 2
  payload_last: false # BDS-3: true if the terminal wants the payload as the last field of $CCTCQ
  unencrypted: false # true: for a station whose licence forbids encryption

# A shortwave radio (短波) with a data modem.
shortwave:
  port: ""          # a KISS modem: tcp://127.0.0.1:8001 (direwolf) or a serial port; or the data port of a modem that repeats by itself; empty: none
  baud: 9600        # of a serial port
  commands: ""      # the command port of such a modem (VARA's commands): tcp://127.0.0.1:8300; empty: a KISS modem
  call: ""          # our call sign (呼号)
  home: ""          # the home site's
  above: {}         # those of sites above it, for when the home doesn't answer: {42: BG5ABC}
  rate: 300         # bit/s on the air
  delay: 0s         # until the other end has a packet and can answer; 0s: 1s, or 4s for a modem that repeats
  keying: 0s        # of the transmitter before each packet; 0s: 300ms
  packet: 0         # bytes in a packet, 32 to 256; 0: 107, or 132 for a modem that repeats
  lowest: routine   # the lowest precedence that may go by it
  unencrypted: false # true: for a station whose licence forbids encryption, as amateur licences usually do
  rig: ""           # host:port of rigctld, which tunes the radio; empty: by hand
  keys: false       # true: the transmitter is keyed by rigctld when the modem says so
  plan: []          # [{from: "07:00", frequency: 7050000, mode: PKTUSB}], Beijing time, as the home site has it

# Programs of your own that carry packets to the home site: see "Adapters" in the manual. Each:
#   - name: lora
#     command: [python3, /opt/lora/adapter.py]
#     directory: /      # where it runs
#     home: "7"         # the home site's address in the adapter's network
#     above: {42: "1"}  # those of sites above it
#     unencrypted: false # true: for a station whose licence forbids encryption
adapters: []

# Push-to-talk needs an IP link to the site's console port, and the log-in of a user who acts as this terminal's unit.
# Messages, files, alerts and locations don't need these settings.
online:
  nodes: []         # [https://10.0.0.1:8443]; empty: no live speech
  user: ""
  password_file: "" # readable by its owner only

# A camera (现场摄像头) for the terminal's groups and for dispatchers. It uses the log-in above, and runs only while
# somebody watches.
camera:
  # A command that writes H.264 (a byte stream without B-frames, a key frame every second or two) to its standard output until it is ended. {bitrate} stands for what it may take, in bit/s, {kbitrate} for the same in
  # kbit/s; it is started again when that changes much. Empty: no camera. A camera of this machine, a Raspberry Pi's, a drone's:
  #   [ffmpeg, -loglevel, error, -f, v4l2, -i, /dev/video0, -vf, "scale=640:-2", -r, "12", -c:v, libx264, -preset, veryfast, -tune, zerolatency, -pix_fmt, yuv420p, -b:v, "{bitrate}", -maxrate, "{bitrate}", -bufsize, "{bitrate}", -g, "24", -f, h264, "-"]
  #   [libcamera-vid, -n, -t, "0", --inline, --width, "640", --height, "480", --framerate, "12", --bitrate, "{bitrate}", -g, "24", -o, "-"]
  #   [ffmpeg, -loglevel, error, -rtsp_transport, tcp, -i, "rtsp://192.168.1.1/live", -an, -c:v, libx264, -preset, veryfast, -tune, zerolatency, -pix_fmt, yuv420p, -b:v, "{bitrate}", -g, "24", -f, h264, "-"]
  command: []
  most: 500000      # bit/s that video may take on the link, beside speech

# Commands that record and play raw PCM: 16 kHz, mono, signed 16 bit, little-endian.
sound:
  record: [arecord, -q, -t, raw, -f, S16_LE, -r, "16000", -c, "1"]
  play: [aplay, -q, -t, raw, -f, S16_LE, -r, "16000", -c, "1"]
  bitrate: 16000    # bit/s of Opus
  longest: 120s     # of one press

# A command that shrinks the photo on its standard input, so that the link carries it in about a minute. {octets}
# stands for the size in bytes. Empty: the built-in scaler.
scale: []

# The screen's language: zh or en.
language: zh

# debug, info, warn or error; to stderr, or to DATA/log when there is a screen.
log: info
