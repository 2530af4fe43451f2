data: ./data
seal:
    key_file: ""
site:
    number: 1
    name: 贯通试用站
    realm: guantong
node: node-1
nodes:
    listen: ""
    announce: ""
    spare: []
    slow_disk: 250ms
    files_rate: 16777216
    nearby:
        interfaces: []
        port: 7402
    floating: ""
clock:
    from: ""
contacts:
    - site: 0
      bearer: ""
      from: ""
      to: ""
      days: []
      rate: 0
      delay: 0s
distance:
    partners: {}
console:
    listen: '[::]:8443'
    announce: ""
    names: []
    certificate: ""
    key: ""
    hsts: false
    nodes: []
    phones: 8760h0m0s
    team_places: false
    undialled_teams: false
    max_clients: 6000
    request_rate: 500
    proxies: []
    http2: false
security:
    second_factor: optional
    password_length: 10
    password_kinds: 1
    password_history: 0
    password_age: 0s
    lock_tries: 0
    lock_time: 30m0s
    idle: 0s
    admin_addresses: []
    separate_admins: false
    mask_numbers: false
    audit_reading: false
    syslog:
        address: ""
        tls: false
        ca_file: ""
trust:
    listen: :8080
acme:
    directory: ""
    names: []
    email: ""
    root: ""
    binding_id: ""
    binding_key_file: ""
    dns:
        provider: ""
        zone: ""
        alias: ""
        server: ""
        key_id: ""
        secret_file: ""
        algorithm: hmac-sha256
        name_servers: []
        wait: 3m0s
media:
    listen: '[::]:8443'
    announce: []
mumble:
    listen: ""
    announce: ""
    tls_only: false
    max_clients: 2000
tak:
    listen: ""
    announce: ""
    max_clients: 200
telephone:
    udp: '[::]:5060'
    tcp: '[::]:5060'
    tls: '[::]:5061'
    rtp_low: 30000
    rtp_high: 30999
    announce: ""
    entry: 0
    trunks:
        - name: ""
          hosts: []
          transport: ""
          register: false
          user: ""
          domain: ""
          headers: {}
          max_calls: 0
          peers: []
          password_file: ""
          entry: 0
    classes:
        - name: ""
          prefixes:
            - digits: ""
              trunk: ""
              strip: 0
          minutes: 0
          calls: 0
    emergency:
        - "110"
        - "119"
        - "120"
        - "122"
    pick_up: '*8'
    per_address: 16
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
        latency: 120ms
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
    rtmp:
        listen: ""
        listen_tls: ""
        announce: ""
    gb28181:
        listen: ""
        id: "33032400002000000001"
        media_low: 31000
        media_high: 31999
        media: udp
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
              alert_unit: 0
              alert_group: 0
              talks: []
        upwards:
            - name: ""
              id: ""
              address: ""
              tcp: false
              user: ""
              password_file: ""
              password_from: ""
              expires: 0s
              alive: 0s
              cameras:
                - id: ""
                  source: ""
                  steer: false
        silence: 3m0s
        cameras: 2000
        alarms: 4
        announce: ""
        secret_file: ""
        from: []
    recording:
        always: []
        film: 5m0s
        age: 720h0m0s
        space: 107374182400
        kept: 21474836480
desk:
    unanswered: 45s
    duty_after: 15s
    overflow: 1m0s
    flash_hour: 60
alerts:
    sound: 15s
    duty_phones: 30s
    parent: 1m0s
    plea: 40s
    unread: 1m30s
    silent_page: 20s
    duty_number: ""
checkup:
    mobile: ""
    handsets: []
    days: []
    at: "10:00"
    wait: 45s
    unused_after: 168h0m0s
warnings:
    page_wait: 30s
    lines: 8
    ring: 40s
    texts: 16
    rules:
        - name: ""
          colours: []
          duties: []
          confirm: false
          unread: 0s
          read: 0s
          again: 0s
          rounds: 0
          overdue: 0s
    lists:
        unread: 0s
        read: 0s
        again: 2m0s
        rounds: 10
        overdue: 15m0s
    announce: []
    unit: 0
    text_expiry: true
warnings_in:
    senders:
        - name: ""
          token_file: ""
          area: []
          rule: ""
    directories:
        - name: ""
          path: ""
          area: []
          rule: ""
    feeds:
        - name: ""
          url: ""
          token_file: ""
          ca_file: ""
          plain: false
          hosts: []
          every: 0s
          silent_after: 0s
          area: []
          rule: ""
          service: ""
          key_file: ""
          secret_file: ""
          key_id: ""
          project: ""
warnings_out:
    speech:
        - espeak-ng
        - -v
        - cmn-latn-pinyin
        - -s
        - "165"
        - -b
        - "1"
        - --stdin
        - --stdout
    voice:
        program: []
        url: ""
        body: '{"text": "{text}"}'
        token_file: ""
        ca_file: ""
        plain: false
        wait: 10s
    calls:
        readings: 3
        from: "0"
        trunks: []
        answers: false
    modems: []
    broadcast:
        - name: ""
          url: ""
          token_file: ""
          ca_file: ""
          plain: false
          lowest: ""
          from: ""
          to: ""
          key_file: ""
          cert_sn: ""
          platform_key_file: ""
          divisions: []
          heartbeat: 0s
          layout: ""
          signs: ""
          signer:
            program: []
            url: ""
            token_file: ""
            ca_file: ""
            plain: false
          event_codes: {}
          listen: ""
          results_url: ""
    webhooks:
        - name: ""
          url: ""
          token_file: ""
          ca_file: ""
          plain: false
          lowest: ""
          internal: false
          secret_file: ""
    cap:
        - name: ""
          url: ""
          token_file: ""
          ca_file: ""
          plain: false
          lowest: ""
          internal: false
    cap_feeds:
        - name: ""
          token_file: ""
          lowest: ""
          internal: false
    text_order: []
    robots:
        - name: ""
          kind: ""
          url_file: ""
          secret_file: ""
          keyword: ""
          ca_file: ""
          plain: false
          lowest: ""
          internal: false
    carriers:
        - name: ""
          protocol: ""
          address: ""
          tls: false
          ca_file: ""
          plain: false
          account: ""
          password_file: ""
          from: ""
          service: ""
          enterprise: ""
          system_type: ""
          decimal_reports: false
          country_code: false
          signature: ""
          signature_by_operator: false
          characters: 0
          rate: 0
          window: 0
          no_credit: []
          unit: 0
          inbox: 0
    sms_gateways:
        - name: ""
          url: ""
          token_file: ""
          ca_file: ""
          plain: false
          kind: ""
          key_id: ""
          sender: ""
          sign: ""
          region: ""
          templates:
            - for: []
              id: ""
              variables: {}
              characters: 0
              approved: ""
          pull:
            every: 0s
            reports: ""
            replies: ""
            url: ""
            token_url: ""
          format: ""
          fields: {}
          secret_file: ""
          characters: 0
          rate: 0
          answer:
            status: ""
            taken: []
            later: []
            id: ""
            words: ""
            http: false
            no_credit: []
          balance:
            url: ""
            get: false
            fields: {}
            amount: ""
            low: 0
          callback:
            token_file: ""
            id: ""
            status: ""
            delivered: []
            pending: []
            from: ""
            text: ""
            reply_id: ""
            words: ""
            json_in: []
            response: ""
            url: ""
          unit: 0
          inbox: 0
signoff:
    warnings: false
    levels: false
    signers: []
    wait: 5m0s
push:
    hosts: []
    contact: ""
maps:
    cache: 1073741824
    servers:
        - id: ""
          name: ""
          url: ""
          key_file: ""
          role: ""
          datum: ""
          attribution: ""
          min_zoom: 0
          max_zoom: 0
          layers: []
          rate: 0
disk:
    reserve: 536870912
    warn: 2147483648
backup:
    to:
        - dir: ""
          mounted: false
          url: ""
          region: ""
          key_id: ""
          secret_file: ""
          ca_file: ""
          bucket_in_host: false
    every: 24h0m0s
    keep: 7
    key_file: ""
upgrade:
    wait: 168h0m0s
    trial: false
power:
    ups: ""
    video: 30
    text: 15
    stop: 8
    notice: 1m0s
    settle: 20s
retention:
    messages: 4320h0m0s
    recordings: 4320h0m0s
    audit: 26280h0m0s
log:
    level: info
    format: text
problems:
    mobiles: []
    webhooks:
        - name: ""
          url: ""
          token_file: ""
          ca_file: ""
          plain: false
          secret_file: ""
    robots:
        - name: ""
          kind: ""
          url_file: ""
          secret_file: ""
          keyword: ""
          ca_file: ""
          plain: false
    language: zh
    after: 1m0s
metrics:
    token_file: ""
profile: ""
expect_programs: true
adapters:
    - name: ""
      role: ""
      command: []
      directory: ""
      peers:
        - site: 0
          unit: 0
          address: ""
      unit: 0
      inbox: 0
      handsets:
        - number: ""
          unit: 0
      groups: []
      net: ""
      lead: 0s
      tail: 0s
      duplex: false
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
      lead: 0s
      tail: 0s
      hold: 0s
      hang: 0s
      echo: 0s
      duplex: false
beidou:
    - name: ""
      port: ""
      baud: 0
      bits: 0
      frequency: 0
      payload_last: false
      coding: ""
      envelope: ""
      envelopes: {}
      broadcast: 0
      peers:
        - site: 0
          unit: 0
          card: 0
          subordinate: false
      unit: 0
      inbox: 0
      handsets:
        - number: ""
          unit: 0
bundles:
    tcpcl: ""
    udpcl: ""
    keepalive: 30s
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
          mapping: 0s
          sign: ""
          seal: ""
          reports: false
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
          units:
            - radio: 0
              unit: 0
          slots:
            - slot: 0
              unit: 0
              hang: 0s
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
            delay: 0s
            receive_level: 0
            transmit_level: 0
            power: 0
    vocoders:
        - name: ""
          address: ""
          baud: 0
gap:
    out: ""
    sites: []
    in: ""
    keep: false
    gather: 30s
    largest: 104857600
    most: 2147483648
    again: 30m0s
    times: 6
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
sip_radios:
    - name: ""
      unit: 0
      groups: []
      net: ""
      trunk: ""
      number: ""
      waits: false
      key: ""
      squelch: ""
      level: 0
      key_on: ""
      key_off: ""
      ptt_id: 0
      lead: 0s
      tail: 0s
      hold: 0s
      hang: 0s
      echo: 0s
      duplex: false
usrp:
    - name: ""
      listen: ""
      bridge: ""
      unit: 0
      net: ""
      groups: []
      radio: 0
      talk_group: 0
      lead: 0s
      tail: 0s
      echo: 0s
      duplex: false
vsat:
    listen: ""
    announce: ""
    up: 2000000
    down: 8000000
    packet: 1232
    silence: 15s
