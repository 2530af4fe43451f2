import type { MicState } from '../voice/store'

/** What this phone or its browser can't do, each with a text of its own; the first ones matter most. */
export type Limit = 'certificate' | 'mic_denied' | 'mic_missing' | 'mic_busy' | 'mic_lost' | 'no_media' | 'no_storage' | 'iphone_home' | 'no_awake' | 'no_place'

export interface Abilities {
  secure: boolean; mic: MicState; media: boolean; storage: boolean; iphone: boolean; installed: boolean; awake: boolean; place: '' | 'denied' | 'unknown'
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
