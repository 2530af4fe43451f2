data: ""
seal:
    key_file: ""
site:
    number: 0
    name: ""
    realm: ""
node: ""
nodes:
    listen: ""
    announce: ""
    slow_disk: 0
    files_rate: 0
    floating: ""
bundles:
    tcpcl: ""
    udpcl: ""
    keepalive: 0
    peers:
        - name: ""
          by: ""
          node: ""
          site: 0
          address: ""
          from: []
          clear: false
          ca: ""
          host: ""
          carries: []
          rate: 0
          datagram: 0
          mapping: 0
          sign: ""
          seal: ""
          reports: false
vsat:
    listen: ""
    announce: ""
    up: 0
    down: 0
    packet: 0
    silence: 0
gap:
    out: ""
    sites: []
    in: ""
    keep: false
    gather: 0
    largest: 0
    most: 0
    again: 0
    times: 0
contacts:
    - site: 0
      bearer: ""
      from: ""
      to: ""
      days: []
      rate: 0
      delay: 0
distance:
    partners: {}
console:
    listen: ""
    announce: ""
    names: []
    certificate: ""
    key: ""
    nodes: []
media:
    listen: ""
    announce: []
telephone:
    udp: ""
    tcp: ""
    tls: ""
    rtp_low: 0
    rtp_high: 0
    entry: 0
    trunks:
        - name: ""
          hosts: []
          transport: ""
          peers: []
          register: false
          user: ""
          password_file: ""
          domain: ""
          entry: 0
          headers: {}
          max_calls: 0
    classes:
        - name: ""
          prefixes:
            - digits: ""
              trunk: ""
              strip: 0
          minutes: 0
          calls: 0
    emergency: []
beidou:
    - name: ""
      port: ""
      baud: 0
      bits: 0
      frequency: 0
      peers:
        - site: 0
          unit: 0
          card: 0
      unit: 0
      inbox: 0
      handsets:
        - number: ""
          unit: 0
shortwave:
    - name: ""
      port: ""
      baud: 0
      commands: ""
      call: ""
      rate: 0
      delay: 0s
      keying: 0s
      packet: 0
      lowest: ""
      rig: ""
      keys: false
      plan:
        - from: ""
          frequency: 0
          mode: ""
          passband: 0
      net: ""
      stations:
        - site: 0
          unit: 0
          call: ""
satphones:
    - name: ""
      port: ""
      baud: 0
      pin_file: ""
      record: []
      play: []
      keys: false
      reset: []
      entry: 0
      peers:
        - site: 0
          number: ""
      lowest: ""
      unit: 0
      inbox: 0
      handsets:
        - number: ""
          unit: 0
analogue:
    - name: ""
      unit: 0
      net: ""
      groups: []
      record: []
      play: []
      key: ""
      squelch: ""
      level: 0
      receive_gain: 0
      transmit_gain: 0
      lead: 0
      tail: 0
      hold: 0
      hang: 0
      echo: 0
      duplex: false
dmr:
    listen: ""
    systems:
        - name: ""
          by: ""
          id: 0
          address: ""
          password_file: ""
          from: []
          options: ""
          radio: 0
          colour: 0
          texts: ""
          slots:
            - slot: 0
              unit: 0
              hang: 0
              emergency: false
              groups:
                - group: 0
                  radios: 0
                  calls: 0
                  net: ""
                  priority: 0
          modem:
            baud: 0
            duplex: false
            receives: 0
            transmits: 0
            invert_receive: false
            invert_transmit: false
            invert_ptt: false
            delay: 0
            receive_level: 0
            transmit_level: 0
            power: 0
    vocoders:
        - name: ""
          address: ""
          baud: 0
cameras:
    called:
        - name: ""
          kind: ""
          unit: 0
          groups: []
          place: ""
          folder: ""
          address: ""
          second: ""
          user: ""
          password_file: ""
          password_from: ""
          transport: ""
          fingerprint: ""
    rtsp:
        listen: ""
        media: ""
    srt:
        listen: ""
        latency: 0
        streams:
            - name: ""
              kind: ""
              unit: 0
              groups: []
              place: ""
              folder: ""
              stream: ""
              passphrase_file: ""
              passphrase_from: ""
              from: []
    gb28181:
        listen: ""
        id: ""
        media_low: 0
        media_high: 0
        media: ""
        secret_file: ""
        from: []
        silence: 0
        cameras: 0
        alarms: 0
        devices:
            - id: ""
              name: ""
              password_file: ""
              password_from: ""
              media: ""
              second: ""
              kind: ""
              place: ""
              groups: []
              unit: 0
              talks: []
              alert_unit: 0
              alert_group: 0
        upwards:
            - name: ""
              address: ""
              tcp: false
              id: ""
              user: ""
              password_file: ""
              password_from: ""
              expires: 0
              alive: 0
              cameras:
                - id: ""
                  source: ""
                  steer: false
    recording:
        always: []
        film: 0
        age: 0
        space: 0
        kept: 0
desk:
    duty_after: 0
    overflow: 0
    unanswered: 0
    flash_hour: 0
alerts:
    sound: 0
    duty_phones: 0
    parent: 0
disk:
    reserve: 0
    warn: 0
power:
    ups: ""
    video: 0
    text: 0
    stop: 0
    notice: 0
    settle: 0
retention:
    messages: 0
    recordings: 0
    audit: 0
log:
    level: ""
    format: ""
metrics:
    token_file: ""
profile: ""
