// A client that behaves like a console's page. It films a scene with a clock in it, or watches one and reads
// the clock.
(() => {
  const columns = 8, rows = 4, timeBits = 26

  // The scene shows the time in 26 bits and this checksum in 6.
  const check = t => { let c = 21; for (let i = 0; i < timeBits; i++) c = (c * 5 + (t >> i & 1)) % 61; return c }
  const now = () => Math.floor(Date.now() % 2 ** timeBits)

  function scene(width, height, fps) {
    const canvas = document.createElement('canvas')
    canvas.width = width; canvas.height = height
    const g = canvas.getContext('2d'), w = width / 2 / columns, h = height / 2 / rows
    let n = 0
    setInterval(() => {
      n++
      for (let i = 0; i < 12; i++) {
        g.fillStyle = `hsl(${(n * 3 + i * 30) % 360} 60% ${30 + 20 * Math.sin(n / 9 + i)}%)`
        g.fillRect(i * width / 12, 0, width / 12 + 1, height)
      }
      const t = now(), c = check(t)
      for (let i = 0; i < columns * rows; i++) {
        const bit = i < timeBits ? t >> i & 1 : c >> i - timeBits & 1
        g.fillStyle = bit ? 'white' : 'black'
        g.fillRect(i % columns * w, Math.floor(i / columns) * h, w, h)
      }
    }, 1000 / fps)
    return canvas.captureStream(fps).getVideoTracks()[0]
  }

  const probe = Object.assign(document.createElement('canvas'), { width: columns, height: rows }).getContext('2d', { willReadFrequently: true })
  function read(video) {
    probe.drawImage(video, 0, 0, video.videoWidth / 2, video.videoHeight / 2, 0, 0, columns, rows)
    const p = probe.getImageData(0, 0, columns, rows).data
    let t = 0, c = 0
    for (let i = 0; i < columns * rows; i++) {
      if (p[i * 4] + p[i * 4 + 1] + p[i * 4 + 2] < 384) continue
      if (i < timeBits) t += 2 ** i
      else c += 1 << i - timeBits
    }
    return check(t) === c ? t : -1
  }

  class Client {
    slot = {} // the last video_slot message
    steps = [] // all video_slot messages
    pictures = [] // [time shown, age], ms
    received = [] // [time, octets of pictures until then]
    unread = 0
    rates = {}
    asked = new Map()
    setting = Promise.resolve()
    next = 1

    async open(user, password, film) {
      const answer = await fetch('/api/v1/login', { method: 'POST', headers: { 'Content-Type': 'application/json' }, body: JSON.stringify({ user, password }) })
      this.token = (await answer.json()).token
      this.ws = new WebSocket(location.origin.replace('http', 'ws') + '/api/v1/ws', ['guantong', 'bearer.' + this.token])
      this.ws.onmessage = e => this.take(JSON.parse(e.data))
      await new Promise((r, fail) => { this.ws.onopen = r; this.ws.onerror = fail })
      await this.ask({ t: 'hello', after: -1 })
      const pc = this.pc = new RTCPeerConnection({ bundlePolicy: 'max-bundle' })
      const video = this.video = document.body.appendChild(document.createElement('video'))
      video.muted = video.autoplay = true
      video.srcObject = new MediaStream([pc.addTransceiver('video', { direction: 'recvonly' }).receiver.track])
      const seen = () => {
        const at = now(), t = read(video)
        if (t < 0) this.unread++
        else this.pictures.push([Date.now(), at - t])
        video.requestVideoFrameCallback(seen)
      }
      video.requestVideoFrameCallback(seen)
      if (film) {
        this.sender = pc.addTransceiver(scene(640, 360, 12), { direction: 'sendonly', sendEncodings: [
          { rid: '0', scaleResolutionDownBy: 4, active: false }, { rid: '1', scaleResolutionDownBy: 2, active: false }, { rid: '2', active: false }] }).sender
      }
      setInterval(async () => {
        for (const s of (await pc.getStats()).values()) if (s.type === 'inbound-rtp' && s.kind === 'video') this.received.push([Date.now(), s.bytesReceived])
      }, 1000)
      await pc.setLocalDescription()
      await pc.setRemoteDescription({ type: 'answer', sdp: (await this.ask({ t: 'video_offer', sdp: pc.localDescription.sdp })).sdp })
    }

    ask(m) {
      m.id = this.next++
      this.ws.send(JSON.stringify(m))
      return new Promise((r, fail) => this.asked.set(m.id, { r, fail }))
    }

    take(m) {
      if (m.re !== undefined && this.asked.has(m.re)) {
        const { r, fail } = this.asked.get(m.re)
        return m.t === 'error' ? fail(new Error(JSON.stringify(m.error))) : r(m)
      }
      if (m.t === 'ping') this.ws.send('{"t":"pong"}')
      if (m.t === 'video_slot') { this.slot = m; this.steps.push({ at: Date.now(), step: m.step ?? '', layer: m.layer ?? 0, every: m.every_ms ?? 0, why: m.why ?? '' }) }
      if (m.t === 'video_rate') this.rate(m)
    }

    // Limits an encoder to the server's bit rates.
    rate(m) {
      this.rates[m.layer] = m.bps
      this.setting = this.setting.then(() => {
        const p = this.sender.getParameters()
        for (const [layer, bps] of Object.entries(this.rates)) {
          const e = p.encodings[layer]
          if (!e) continue
          e.active = bps > 0
          if (bps > 0) e.maxBitrate = bps
        }
        return this.sender.setParameters(p)
      }).catch(e => console.error(String(e)))
    }

    film(group) { return this.ask({ t: 'film', what: 'camera', groups: [group] }) }

    // watch returns how long the first picture took, in ms.
    async watch(source, limit) {
      const began = Date.now(), before = this.pictures.length
      await this.ask({ t: 'watch', slot: 0, source, layer: 2 })
      while (this.pictures.length === before && Date.now() - began < limit) await new Promise(r => setTimeout(r, 5))
      return this.pictures.length > before ? this.pictures[before][0] - began : -1
    }

    unwatch() { return this.ask({ t: 'unwatch', slot: 0 }) }

    async sources() {
      const answer = await fetch('/api/v1/video/sources', { headers: { Authorization: 'Bearer ' + this.token } })
      const list = await answer.json()
      return (list.items ?? list).filter(s => s.online).map(s => s.id)
    }
  }
  window.FilmClient = Client
})()
