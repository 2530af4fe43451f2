import type { Page } from 'playwright-core'

/** Feeds every video slot from an animated canvas, since the mock has no media. Slots in `window.stand` freeze. */
export const paint = (p: Page) => p.evaluate(() => {
  interface Video {
    connected: boolean; generation: number; track: (slot: number) => MediaStreamTrack | undefined;
    slots: { take: (m: object) => void; seats: ({ source: string } | undefined)[] }
  }
  const app = document.querySelector('#app') as Element & { __vue_app__: { config: { globalProperties: { $pinia: { _s: Map<string, Video> } } } } }
  const video = app.__vue_app__.config.globalProperties.$pinia._s.get('video')!
  const globals = window as unknown as { stand: Set<number>; video: Video }
  globals.stand = new Set()
  globals.video = video
  const tracks = Array.from({ length: 16 }, (_, n) => {
    const canvas = Object.assign(document.createElement('canvas'), { width: 640, height: 360 })
    const c = canvas.getContext('2d')!
    setInterval(() => {
      video.connected = true
      if (globals.stand.has(n)) return
      c.fillStyle = `hsl(${n * 47 + 190} 30% 35%)`
      c.fillRect(0, 0, 640, 360)
      c.fillStyle = `hsl(${n * 47 + 190} 35% 60%)`
      c.fillRect(0, 200 + 20 * Math.sin(Date.now() / 700), 640, 160)
    }, 100)
    return canvas.captureStream(10).getVideoTracks()[0]
  })
  video.track = (n) => tracks[n]
  video.connected = true
  video.generation++
})
/** Sets a slot's quality step, as the server does. */
export const step = (p: Page, slot: number, m: object, freeze = false) => p.evaluate(([n, report, frozen]) => {
  const globals = window as unknown as { stand: Set<number>; video: { slots: { take: (m: object) => void; seats: ({ source: string } | undefined)[] } } }
  globals.video.slots.take({ slot: n, source: globals.video.slots.seats[n]?.source, ...(report) })
  if (frozen) globals.stand.add(n)
}, [slot, m, freeze] as const)
