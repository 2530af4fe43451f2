import type { Attachment } from '../wire/types'

/** A sketch is the small form in which a photo or a voice note crosses a thin link. */
export const sketchPath = (hash: string): string => `/files/${encodeURIComponent(hash)}/sketch`

export function sketchKind(file: Attachment): 'photo' | 'voice' | undefined {
  if (/^image\/(jpeg|png|webp)$/.test(file.type)) return 'photo'
  return file.type.startsWith('audio/') ? 'voice' : undefined
}
