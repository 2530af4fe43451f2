import { ref } from 'vue'
import { attempt } from '../ui/fault'
import { go } from '../ui/view'
import { post } from '../wire/http'
import type { ID, Timeline } from '../wire/types'

/** The timeline that the page shows. */
export const chosenTimeline = ref<ID>()

/** Goes to the timeline of an incident, a response or an exercise, which the first visitor makes. */
export const openTimeline = (kind: Timeline['kind'], about: ID): Promise<boolean> => attempt(async () => {
  chosenTimeline.value = (await post<Timeline>('/timelines', { kind, about })).id
  go('review')
})
