import type { MicState } from '../voice/store'

/** A limitation of this phone or its browser, most serious first. Each has a text in `words.limit`. */
export type Limit = 'certificate' | 'mic_denied' | 'mic_missing' | 'mic_busy' | 'mic_lost' | 'no_media' | 'no_storage' | 'iphone_home' | 'no_awake' | 'no_place'

export interface Abilities {
  secure: boolean // the page is a secure context
  mic: MicState
  media: boolean // WebRTC is available
  storage: boolean // the outbox survives closing the page
  iphone: boolean
  installed: boolean // the page was opened from the home screen
  awake: boolean // the screen can be kept on
  place: '' | 'denied' | 'unknown' // the geolocation error, if any
}

export function limits(a: Abilities): Limit[] {
  const out: Limit[] = []
  if (!a.secure) out.push('certificate')
  else if (a.mic === 'denied' || a.mic === 'missing' || a.mic === 'busy' || a.mic === 'lost') out.push(`mic_${a.mic}`)
  if (!a.media) out.push('no_media')
  if (!a.storage) out.push('no_storage')
  if (a.iphone && a.installed) out.push('iphone_home')
  if (!a.awake) out.push('no_awake')
  if (a.secure && a.place === 'denied') out.push('no_place')
  return out
}
