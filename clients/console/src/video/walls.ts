import { defineStore } from 'pinia'
import { computed, reactive, ref, watch } from 'vue'
import { i18n } from '../i18n'
import { keepArranged } from '../session/arranged'
import { explain } from '../ui/fault'
import { now } from '../ui/time'
import { toast } from '../ui/toast'
import { go } from '../ui/view'
import type { ID } from '../wire/types'
import { useVideo } from './store'
import type { Patrol, Size, Wall } from './wall'
import { mended, mendedPatrol, put as place, resize, show, turns } from './wall'

interface Kept { wall: Wall; patrol: Patrol; patrolling: boolean; sites: number[] }

/**
 * The video wall and its patrol, which shows sets of sources in turn in the cells that the user hasn't pinned.
 * The site keeps both for each user, at any desk (keepArranged).
 */
export const useWalls = defineStore('walls', () => {
  const video = useVideo()
  // mended and mendedPatrol repair stored values. Given nothing, they return the defaults.
  const wall = reactive<Wall>(mended(undefined))
  const patrol = reactive<Patrol>(mendedPatrol(undefined))
  const patrolling = ref(false)
  /** The cell that is shown alone, over all others. -1: none. */
  const large = ref(-1)
  /** The index of the patrol's current step in `plan`. */
  const turn = ref(0)
  const turnStarted = ref(0)

  function restore(text: string | null): void {
    let kept: Partial<Kept> = {}
    try { kept = JSON.parse(text || '{}') as Kept } catch { /* start with a new one */ }
    large.value = -1
    Object.assign(wall, mended(kept.wall))
    Object.assign(patrol, mendedPatrol(kept.patrol))
    patrolling.value = kept.patrolling === true
    video.asked = Array.isArray(kept.sites) ? kept.sites.filter(Number.isInteger) : []
  }
  const save = keepArranged('video', {
    take: restore,
    text: () => JSON.stringify({
      // Cells that the patrol fills are saved as empty.
      wall: { ...wall, cells: wall.cells.map((c) => (c.pinned || !patrolling.value ? c : { source: '', pinned: false })) }, patrol,
      patrolling: patrolling.value, sites: video.asked.length ? video.asked : undefined,
    }),
    refused: (err) => toast(i18n.global.t('video.wall_unsaved', { why: explain(err) }), 'warn'),
  })
  watch([wall, patrol, patrolling, () => video.asked], save)

  const unpinnedCount = computed(() => wall.cells.slice(0, wall.size).filter((c) => !c.pinned).length)
  const pinned = computed(() => new Set(wall.cells.slice(0, wall.size).filter((c) => c.pinned).map((c) => c.source)))
  const plan = computed(() => turns(patrol, unpinnedCount.value, (id) => video.sources.get(id)?.online === true && !pinned.value.has(id)))
  const current = computed(() => plan.value[turn.value % Math.max(1, plan.value.length)])
  /** The seconds until the next step. */
  const left = computed(() => Math.max(0, Math.ceil((turnStarted.value + patrol.dwell * 1000 - now.value) / 1000)))

  function advance(by = 1): void {
    const n = plan.value.length
    turn.value = n ? (turn.value + by + n) % n : 0
    turnStarted.value = now.value
  }
  /** Runs the patrol until the returned function is called. It pauses while one picture is enlarged. */
  function patrolOn(): () => void {
    turnStarted.value = now.value
    const stops = [
      watch(now, () => {
        const running = patrolling.value && large.value < 0
        if (running && plan.value.length > 1 && !left.value) advance()
      }),
      watch([current, patrolling], () => { if (patrolling.value && current.value) show(wall, current.value.sources) }, { immediate: true }),
    ]
    return () => { for (const stop of stops) stop() }
  }

  /** Opens a source on the wall and goes there. name and message come from the message that shared it. */
  function open(source: ID, name = '', message?: ID, replay?: { from: number; to: number }): void {
    const at = place(wall, source)
    Object.assign(wall.cells[at], { name, message, replay })
    if (large.value >= 0) large.value = at
    go('video')
  }
  const add = (source: ID, at?: number): void => { place(wall, source, at) }
  const clear = (at: number): void => { wall.cells[at] = { source: '', pinned: false }; if (large.value === at) large.value = -1 }
  const setSize = (size: Size): void => { resize(wall, size); large.value = -1 }

  return { wall, patrol, patrolling, large, turn, plan, current, left, advance, patrolOn, open, add, clear, setSize }
})
