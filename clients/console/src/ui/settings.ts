import { defineStore } from 'pinia'
import { reactive, watch } from 'vue'

/** Who draws the map's ground. 'auto' is MapLibre if there is a graphics card, and else the plain painter. */
export type Renderer = 'auto' | 'maplibre' | 'plain'

/** A person's settings at this desk, kept in this browser only. */
export interface Settings {
  locale: 'zh-CN' | 'en'
  theme: 'system' | 'light' | 'dark'
  renderer: Renderer
  pttKey: string
  /** Turns other groups down while this user talks. */
  duck: boolean
  /** Late bursts from other sites are played automatically. */
  late: boolean
  /** The browser's echo cancellation, noise suppression and automatic gain control. */
  echo: boolean
  noise: boolean
  gain: boolean
  /** Device IDs; '' is the system's default. */
  mic: string
  speaker: string
  /** The ID of a second output device for alarms, or '' for none. */
  alarm: string
  wall: boolean
  notify: boolean
  /** Notifications were offered, which happens only once. */
  notify_hinted: boolean
}

const KEY = 'guantong.settings'
const defaults: Omit<Settings, 'locale'> = {
  theme: 'system', pttKey: 'Space', duck: false, late: false, echo: true, noise: true, gain: true, mic: '', speaker: '', alarm: '',
  renderer: 'auto', wall: false, notify: true, notify_hinted: false,
}

/** Reads a JSON object from this browser's storage. Unreadable values count as missing. */
export function remembered<T extends object>(key: string, otherwise: T): T {
  try { return { ...otherwise, ...(JSON.parse(localStorage.getItem(key) ?? '{}') as T) } } catch { return otherwise }
}

/** English for a browser that names its languages, and no Chinese. The certificate page has the same rule. */
function browserLocale(): Settings['locale'] {
  const tags = navigator.languages ?? []
  return tags.length && !tags.some((tag) => /^zh\b/i.test(tag)) ? 'en' : 'zh-CN'
}

/** The stored settings. Until there are any, the language is the browser's. */
export const storedSettings = (): Settings => remembered(KEY, { ...defaults, locale: browserLocale() })

export const useSettings = defineStore('settings', () => {
  const s = reactive(storedSettings())
  watch(s, () => localStorage.setItem(KEY, JSON.stringify(s)))
  return s
})
