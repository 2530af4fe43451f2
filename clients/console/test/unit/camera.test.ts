import { createPinia, setActivePinia } from 'pinia'
import { beforeEach, expect, it, vi } from 'vitest'
import { useFilm } from '../../src/video/film'

/** The device's cameras by facingMode. 'desk' stands for a webcam, which reports none. */
let sides: string[]
let openCameras: string[]
class OverconstrainedError extends Error { override name = 'OverconstrainedError' }
function camera(facingMode?: string): MediaStream {
  const name = facingMode ?? 'desk'
  openCameras.push(name)
  return {
    getVideoTracks: () => [{ getSettings: () => ({ facingMode, deviceId: name }), stop: () => { openCameras.splice(openCameras.indexOf(name), 1) } }],
  } as unknown as MediaStream
}
beforeEach(() => {
  setActivePinia(createPinia())
  openCameras = []
  vi.stubGlobal('navigator', { mediaDevices: {
    enumerateDevices: async () => sides.map((deviceId) => ({ kind: 'videoinput', deviceId })),
    getUserMedia: async ({ video }: { video: { facingMode?: { exact?: string } } }) => {
      if (openCameras.length) throw new Error('a phone opens one camera at a time')
      const side = video.facingMode?.exact
      if (side && !sides.includes(side)) throw new OverconstrainedError()
      return camera(side ?? (sides[0] === 'desk' ? undefined : sides[0]))
    },
  } })
})

it("starts with a phone's rear camera and switches to the front one", async () => {
  sides = ['user', 'environment']
  const film = useFilm()
  await film.start('camera', [1])
  expect([openCameras, film.several]).toEqual([['environment'], true])
  await film.turn()
  expect([openCameras, film.films.get('camera')?.groups]).toEqual([['user'], [1]])
  await film.turn()
  expect(openCameras).toEqual(['environment'])
})

it("uses a desk's camera, which reports no side", async () => {
  sides = ['desk']
  const film = useFilm()
  await film.start('camera', [])
  expect([openCameras, film.several]).toEqual([['desk'], false])
})

it.each(['before', 'while'])('stays off if Stop is pressed %s the other camera opens', async (when) => {
  sides = ['user', 'environment']
  const film = useFilm()
  await film.start('camera', [1])
  vi.spyOn(navigator.mediaDevices, 'getUserMedia').mockImplementation(async () => {
    if (when === 'while') film.stop('camera')
    return camera('user')
  })
  const turning = film.turn()
  if (when === 'before') film.stop('camera')
  await turning
  expect([openCameras, film.films.size]).toEqual([[], 0])
})
