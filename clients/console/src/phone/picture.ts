import type { Kept } from './outbox/item'

export interface Size { width: number; height: number; quality: number }
/** A picture's longer side in pixels, by the allowed file size. Below the smallest, number plates are illegible. */
const sides: [octets: number, side: number][] = [[60e3, 800], [150e3, 1280], [400e3, 1600], [Infinity, 2048]]
const QUALITIES = [0.75, 0.6, 0.45, 0.3]

/** The sizes to try in turn, until the file fits into `octets`. */
export function sizes(width: number, height: number, octets: number): Size[] {
  const side = sides.find(([most]) => octets <= most)![1]
  const fit = (longest: number, quality: number): Size => {
    const scale = Math.min(1, longest / Math.max(width, height, 1))
    return { width: Math.max(1, Math.round(width * scale)), height: Math.max(1, Math.round(height * scale)), quality }
  }
  return [...QUALITIES.map((q) => fit(side, q)), fit(side / 2, 0.4), fit(side / 4, 0.4)]
}

/** Shrinks a picture to about `octets`. Other files, and pictures that can't be decoded, are returned unchanged. */
export async function shrink(file: Kept, octets: number): Promise<Kept> {
  if (!file.type.startsWith('image/') || file.data.byteLength <= octets) return file
  // Every browser applies the EXIF orientation to an <img>. Older ones don't apply it to an ImageBitmap.
  const image = new Image()
  image.src = URL.createObjectURL(new Blob([file.data], { type: file.type }))
  try {
    if (!await image.decode().then(() => true, () => false)) return file
    let best: Blob | undefined
    for (const size of sizes(image.naturalWidth, image.naturalHeight, octets)) {
      best = await drawn(image, size)
      if (!best || best.size <= octets) break
    }
    if (!best || best.size >= file.data.byteLength) return file
    return { name: file.name.replace(/(\.\w+)?$/, '.jpg'), type: 'image/jpeg', data: await best.arrayBuffer() }
  } finally { URL.revokeObjectURL(image.src) }
}

/** Scales an image and encodes it as JPEG. It uses a DOM canvas, since older iPhones have no OffscreenCanvas. */
export function drawn(image: CanvasImageSource, { width, height, quality }: Size): Promise<Blob | undefined> {
  const canvas = document.createElement('canvas')
  Object.assign(canvas, { width, height })
  canvas.getContext('2d')?.drawImage(image, 0, 0, width, height)
  return new Promise((done) => canvas.toBlob((b) => { canvas.width = 0; done(b ?? undefined) }, 'image/jpeg', quality))
}
