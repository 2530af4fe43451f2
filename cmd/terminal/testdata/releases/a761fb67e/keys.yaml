data: field-data
key_file: ""
listen: 127.0.0.1:7480
home: []
other_sites: []
nearby:
    interfaces: []
    port: 7402
dial_from: ""
duty_number: ""
keep_days: 180
largest: 2097152
reserve: 268435456
position:
    gpsd: ""
    command: []
    every: 1m0s
    moved: 50
online:
    nodes: []
    user: ""
    password_file: ""
camera:
    command: []
    most: 500000
sound:
    record:
        - arecord
        - -q
        - -t
        - raw
        - -f
        - S16_LE
        - -r
        - "16000"
        - -c
        - "1"
    play:
        - aplay
        - -q
        - -t
        - raw
        - -f
        - S16_LE
        - -r
        - "16000"
        - -c
        - "1"
    bitrate: 16000
    longest: 2m0s
scale: []
language: zh
log: info
adapters:
    - name: ""
      command: []
      directory: ""
      home: ""
      above: {}
beidou:
    port: ""
    baud: 115200
    home: 0
    above: {}
    bits: 0
    frequency: 0
    payload_last: false
shortwave:
    name: ""
    port: ""
    baud: 9600
    commands: ""
    call: ""
    rate: 300
    delay: 0s
    keying: 0s
    packet: 0
    lowest: routine
    rig: ""
    keys: false
    plan:
        - from: ""
          frequency: 0
          mode: ""
          passband: 0
    home: ""
    above: {}
