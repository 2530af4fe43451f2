import { defineStore } from 'pinia'
import { onMounted, onUnmounted, ref, shallowRef } from 'vue'
import { explain } from '../ui/fault'
import { toast } from '../ui/toast'
import { all, get } from '../wire/http'
import type { BaseMap, MapLabel, MapStatus } from '../wire/types'
import type { Source } from './source'
import { upload } from './upload'

const REFRESH_MS = 1500

/** Reads the maps and their state at all nodes, for as long as the component is shown. */
export function useMapStatus() {
  const maps = shallowRef<BaseMap[]>()
  /** Absent while the server doesn't answer: an old state must not look like the present one. */
  const status = shallowRef<MapStatus>()
  const error = ref('')
  let timer: ReturnType<typeof setInterval> | undefined
  let reading = false

  async function refresh(): Promise<void> {
    if (reading) return
    reading = true
    try {
      maps.value = await all<BaseMap>('/maps')
      status.value = await get<MapStatus>('/maps/status')
      error.value = ''
    } catch (err) {
      status.value = undefined
      error.value = explain(err)
    }
    reading = false
  }

  onMounted(() => { void refresh(); timer = setInterval(() => void refresh(), REFRESH_MS) })
  onUnmounted(() => clearInterval(timer))
  return { maps, status, error, refresh }
}

/** This page's upload. It goes on while other pages are shown. */
export const useMapUpload = defineStore('map-upload', () => {
  const running = ref(false)
  const jobID = ref('')
  const cutOff = ref(false)
  const error = ref('')
  let controller: AbortController | undefined

  async function start(source: Source, label: MapLabel): Promise<void> {
    controller = new AbortController()
    running.value = true
    error.value = ''
    try {
      await upload(source, label, (job) => {
        cutOff.value = !job
        if (job) jobID.value = job.id
      }, controller.signal)
    } catch (err) {
      error.value = explain(err)
      jobID.value = '' // after a success it stays, since the list shows the job as unfinished for a moment
      toast(error.value, 'error')
    }
    running.value = cutOff.value = false
  }

  function stop(id: string): void { if (id === jobID.value) controller?.abort() }

  return { running, jobID, cutOff, error, start, stop }
})
