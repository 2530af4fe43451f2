import { clock, day, stamp } from '../ui/time'

/** The height of the strip under a picture, relative to the picture's width. */
const STRIP = 0.035

/**
 * Saves the visible picture as a JPEG. A strip below says what it shows and when it was taken, because
 * pictures are passed on without their message.
 */
export async function snapshot(video: HTMLVideoElement, caption: string, name: string): Promise<File> {
  const [w, h] = [video.videoWidth, video.videoHeight]
  if (!w || !h) throw new Error('no picture')
  const strip = Math.max(18, Math.round(w * STRIP))
  const canvas = document.createElement('canvas')
  canvas.width = w
  canvas.height = h + strip
  const c = canvas.getContext('2d')!
  c.drawImage(video, 0, 0, w, h)
  c.fillStyle = 'black'
  c.fillRect(0, h, w, strip)
  c.fillStyle = 'white'
  c.font = `${Math.round(strip * 0.62)}px "Noto Sans CJK SC", "Microsoft YaHei", sans-serif`
  c.textBaseline = 'middle'
  c.fillText(caption, strip * 0.4, h + strip / 2, w - strip * 0.8)
  const blob = await new Promise<Blob | null>((r) => canvas.toBlob(r, 'image/jpeg', 0.9))
  if (!blob) throw new Error('no picture')
  return new File([blob], `${name.replace(/[\\/:*?"<>|\s]+/g, '_')}.jpg`, { type: 'image/jpeg' })
}

/**
 * The captions of a snapshot: under the picture, in the file name, and in the message. at: when it was taken;
 * missing for a recording whose position is unknown. replay: the word that marks a replay, or false.
 */
export function captions(name: string, at: number | undefined, replay: string | false): { under: string; file: string; at: string } {
  const words = (...w: (string | false | undefined)[]) => w.filter(Boolean) as string[]
  const time = at ? `${day(at)} ${clock(at)}` : ''
  return { under: words(name, replay, time).join('  '), file: words(name, replay, time).join('_'), at: words(replay, at ? stamp(at) : '').join(' ') }
}
