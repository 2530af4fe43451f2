import { defineStore } from 'pinia'
import { computed, ref } from 'vue'
import { get } from '../wire/http'
import type { List, Num, Registration, SiteInfo } from '../wire/types'

const POLL_MS = 5000

/** Telephones' registrations and failed attempts. Refreshed only while a page shows them. */
export const usePhones = defineStore('phones', () => {
  const list = ref<Registration[]>([])
  const loaded = ref(false)
  const byUnit = computed(() => new Map(list.value.filter((r) => r.unit).map((r) => [r.unit!, r])))
  /** Attempts with a user name that belongs to no unit. */
  const strange = computed(() => list.value.filter((r) => !r.unit))
  let timer: ReturnType<typeof setInterval> | undefined

  async function load(): Promise<void> {
    try {
      list.value = (await get<List<Registration>>('/registrations')).items ?? []
      loaded.value = true
    } catch { /* the next attempt may succeed, and a lost link is shown elsewhere */ }
  }
  /** Starts polling; `leave` stops it. */
  function watch(): void { void load(); timer ??= setInterval(() => void load(), POLL_MS) }
  function leave(): void { clearInterval(timer); timer = undefined; loaded.value = false }
  const of = (unit: Num): Registration | undefined => byUnit.value.get(unit)
  return { loaded, strange, of, watch, leave }
})

/** The address to enter in a telephone: 192.0.2.1:5060 (UDP、TCP)、192.0.2.1:5061 (TLS). */
export function server(site: SiteInfo | undefined): string {
  const t = site?.telephones
  if (!t) return location.hostname
  const host = t.host.includes(':') ? `[${t.host}]` : t.host
  const ports = new Map<number, string[]>()
  for (const [name, port] of [['UDP', t.udp], ['TCP', t.tcp], ['TLS', t.tls]] as const) if (port) ports.set(port, [...(ports.get(port) ?? []), name])
  return [...ports].map(([port, names]) => `${host}:${port} (${names.join('、')})`).join('、')
}
