import { defineStore } from 'pinia'
import { computed, ref } from 'vue'
import { useLink } from '../session/link'
import { useSession } from '../session/store'
import { nodes } from '../wire/nodes'
import type { NodeInfo } from '../wire/types'
import { prober, urls } from './probe'

/** The delay of the first check after connecting, the usual interval, and the interval while no node answers. */
const FIRST_MS = 5000
const EVERY_MS = 60000
const RETRY_MS = 10000

/**
 * Checks in advance whether this page could continue at another node. 'trust': no other node answers this
 * browser, usually because it doesn't trust their certificates. 'ipv6': the nodes have IPv6 addresses, which
 * a Content Security Policy can't name.
 */
export const useNext = defineStore('next', () => {
  const link = useLink()
  const session = useSession()
  const noneReachable = ref(false)
  /** The other nodes that don't answer this browser. */
  const shut = ref<NodeInfo[]>([])
  const hasIPv6Address = (n: NodeInfo) => n.url.includes('[')
  const obstacle = computed(() => {
    if (!noneReachable.value) return undefined
    return shut.value.every(hasIPv6Address) ? 'ipv6' : 'trust'
  })
  let timer: ReturnType<typeof setTimeout> | undefined
  let knownURLs = ''
  const probe = prober()

  async function look(): Promise<void> {
    const others = nodes.besides(link.node)
    const answered = await probe(others)
    shut.value = others.filter((_, i) => !answered[i])
    noneReachable.value = others.length > 0 && shut.value.length === others.length
  }
  function scheduleCheck(ms: number): void {
    clearTimeout(timer)
    timer = setTimeout(() => void look().finally(() => {
      if (link.up && session.phase === 'ready') scheduleCheck(obstacle.value ? RETRY_MS : EVERY_MS)
    }), ms)
  }
  link.on('up', () => scheduleCheck(FIRST_MS))
  link.on('down', () => clearTimeout(timer))
  link.on('status', () => {
    const now = urls(nodes.besides(link.node))
    if (now !== knownURLs && link.up) scheduleCheck(FIRST_MS)
    knownURLs = now
  })
  return { obstacle, shut, look }
})
