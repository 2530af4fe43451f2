import { defineStore } from 'pinia'
import { computed, ref } from 'vue'
import { useLink } from '../session/link'
import { useSession } from '../session/store'
import { nodes } from '../wire/nodes'
import type { NodeInfo } from '../wire/types'
import { prober, urls } from './probe'

/** The time from arrival to the first check, between checks, and between them without another node. */
const FIRST_MS = 5000
const EVERY_MS = 60000
const AGAIN_MS = 10000

/**
 * Checks in advance whether this page could continue at another node. 'trust': no other node answers this
 * browser, usually because it doesn't trust their certificates. 'ipv6': the nodes have IPv6 addresses, which
 * a content policy can't name.
 */
export const useNext = defineStore('next', () => {
  const link = useLink()
  const session = useSession()
  const alone = ref(false)
  const shut = ref<NodeInfo[]>([])
  const obstacle = computed(() => (!alone.value ? undefined : shut.value.every((n) => n.url.includes('[')) ? 'ipv6' : 'trust'))
  let timer: ReturnType<typeof setTimeout> | undefined
  let known = ''
  const probe = prober()

  async function look(): Promise<void> {
    const others = nodes.besides(link.node)
    const open = await probe(others)
    shut.value = others.filter((_, i) => !open[i])
    alone.value = others.length > 0 && shut.value.length === others.length
  }
  function after(ms: number): void {
    clearTimeout(timer)
    timer = setTimeout(() => void look().finally(() => { if (link.up && session.phase === 'ready') after(obstacle.value ? AGAIN_MS : EVERY_MS) }), ms)
  }
  link.on('up', () => after(FIRST_MS))
  link.on('down', () => clearTimeout(timer))
  link.on('status', () => {
    const now = urls(nodes.besides(link.node))
    if (now !== known && link.up) after(FIRST_MS)
    known = now
  })
  return { obstacle, shut, look }
})
