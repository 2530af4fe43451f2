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
    spare: []
    slow_disk: 0s
    files_rate: 0
    floating: ""
clock:
    from: ""
bundles:
    tcpcl: ""
    udpcl: ""
    keepalive: 0s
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
vsat:
    listen: ""
    announce: ""
    up: 0
    down: 0
    packet: 0
    silence: 0s
gap:
    out: ""
    sites: []
    in: ""
    keep: false
    gather: 0s
    largest: 0
    most: 0
    again: 0s
    times: 0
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
    listen: ""
    announce: ""
    names: []
    certificate: ""
    key: ""
    hsts: false
    nodes: []
    phones: 0s
    team_places: false
    undialled_teams: false
    max_clients: 0
    request_rate: 0
    proxies: []
    http2: false
security:
    second_factor: ""
    password_length: 0
    password_kinds: 0
    password_history: 0
    password_age: 0s
    lock_tries: 0
    lock_time: 0s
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
    listen: ""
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
        algorithm: ""
        name_servers: []
        wait: 0s
media:
    listen: ""
    announce: []
mumble:
    listen: ""
    announce: ""
    tls_only: false
    max_clients: 0
tak:
    listen: ""
    announce: ""
    max_clients: 0
telephone:
    udp: ""
    tcp: ""
    tls: ""
    rtp_low: 0
    rtp_high: 0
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
    emergency: []
    pick_up: ""
    per_address: 0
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
      lead: 0s
      tail: 0s
      hold: 0s
      hang: 0s
      echo: 0s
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
        latency: 0s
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
        silence: 0s
        cameras: 0
        alarms: 0
        announce: ""
        secret_file: ""
        from: []
    recording:
        always: []
        film: 0s
        age: 0s
        space: 0
        kept: 0
desk:
    unanswered: 0s
    duty_after: 0s
    overflow: 0s
    flash_hour: 0
alerts:
    sound: 0s
    duty_phones: 0s
    parent: 0s
    silent_page: 0s
    duty_number: ""
checkup:
    mobile: ""
    handsets: []
    days: []
    at: ""
    wait: 0s
    unused_after: 0s
warnings:
    page_wait: 0s
    lines: 0
    ring: 0s
    texts: 0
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
        again: 0s
        rounds: 0
        overdue: 0s
    announce: []
    unit: 0
    text_expiry: false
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
    speech: []
    voice:
        program: []
        url: ""
        body: ""
        token_file: ""
        ca_file: ""
        plain: false
        wait: 0s
    calls:
        readings: 0
        from: ""
        trunks: []
        answers: false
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
          characters: 0
          rate: 0
          window: 0
          no_credit: []
          unit: 0
          inbox: 0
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
signoff:
    warnings: false
    levels: false
    signers: []
    wait: 0s
push:
    hosts: []
    contact: ""
maps:
    cache: 0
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
    reserve: 0
    warn: 0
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
    every: 0s
    keep: 0
    key_file: ""
upgrade:
    wait: 0s
    trial: false
power:
    ups: ""
    video: 0
    text: 0
    stop: 0
    notice: 0s
    settle: 0s
retention:
    messages: 0s
    recordings: 0s
    audit: 0s
log:
    level: ""
    format: ""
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
    language: ""
    after: 0s
metrics:
    token_file: ""
profile: ""
