import { onUnmounted, ref, shallowRef } from 'vue'
import { explain } from '../ui/fault'
import { get, query } from '../wire/http'
import type { Equipment, EquipmentForm, List, NodeEquipment, NodeState } from '../wire/types'
import type { NodeAnswer } from './rows'

const POLL_MS = 2000

async function askNode(node: string): Promise<NodeAnswer> {
  try {
    const answer = await get<NodeEquipment>(`/equipment/state${query({ node })}`)
    return { ...answer, devices: answer.devices ?? [] }
  } catch (err) { return { node, devices: [], ports: [], sounds: [], away: explain(err) } }
}

/** The site's devices, and how they are at each node, while the page is open. */
export function useEquipment() {
  const forms = shallowRef<EquipmentForm[]>([])
  const stored = shallowRef<Equipment[]>([])
  const nodes = shallowRef<NodeAnswer[]>([])
  const failure = ref('')
  const loaded = ref(false)
  let timer: ReturnType<typeof setTimeout> | undefined
  let round = 0

  async function load(): Promise<void> {
    const mine = ++round
    clearTimeout(timer)
    try {
      if (!forms.value.length) forms.value = (await get<List<EquipmentForm>>('/equipment/forms')).items ?? []
      const [list, all] = await Promise.all([get<List<Equipment>>('/equipment'), get<List<NodeState>>('/nodes')])
      if (mine === round) stored.value = list.items ?? []
      const answers = await Promise.all((all.items ?? []).filter((n) => n.role !== 'removed').map((n) => askNode(n.node)))
      if (mine === round) [nodes.value, failure.value, loaded.value] = [answers, '', true]
    } catch (err) {
      if (mine === round) [nodes.value, failure.value] = [nodes.value.map((n) => ({ ...n, devices: [], away: explain(err) })), explain(err)]
    }
    if (mine === round) timer = setTimeout(() => void load(), POLL_MS)
  }
  void load()
  onUnmounted(() => { round++; clearTimeout(timer) })
  return { forms, stored, nodes, failure, loaded, load }
}
