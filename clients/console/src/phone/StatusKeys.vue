<script setup lang="ts">
import { computed } from 'vue'
import { activities, isCurrent } from '../people/activity'
import { now } from '../ui/time'
import type { Activity } from '../wire/types'
import { useAccount } from './account'
import { useCompose } from './compose'
import { useEmergency } from './emergency'
import { useFeed } from './feed'
import { takerOf, useMatters } from './matter'
import { dutyRoom } from './origin'
import { useOutbox } from './outbox/store'
import { usePlace } from './place'
import { words } from './words'

/** The user tells the desks what they are doing. A choice looks unsent until the site has it. */
const [feed, outbox, account, compose, place] = [useFeed(), useOutbox(), useAccount(), useCompose(), usePlace()]
const unsent = computed(() => [...outbox.waiting].sort((a, b) => b.at - a.at)
  .flatMap(({ task }) => (task.kind === 'status' ? task.activity : [])).at(0))
const atSite = computed(() => {
  const own = feed.statuses.get(account.unit)
  return own && isCurrent(own, now.value, feed.exercise) ? own.activity : undefined
})
const matters = useMatters()
/** Taking a need for support sends nobody yet, so it is dealt with only when its matter has ended. */
const support = computed(() => {
  const own = feed.statuses.get(account.unit)
  if (unsent.value || atSite.value !== 'needs_support' || !own?.handled_by) return ''
  const m = matters.support
  if (!m?.ended || m.ended < own.at) return words.value.status.taken(takerOf(m))
  return words.value.status.handled(m.results?.map((r) => r.text).filter(Boolean).join(' / ') ?? '')
})
async function choose(activity: Activity) {
  if (activity === unsent.value) return
  useEmergency().cleared = undefined // it would read as the answer to this
  // A mark beside a name is easily overlooked. A message stays on the desks until somebody has read it.
  if (activity === 'needs_support') await compose.askForSupport(dutyRoom(account.unit), place.fresh)
  await outbox.write({ kind: 'status', activity })
}
</script>

<template>
  <div class="statuses" role="radiogroup" :aria-label="words.status.title">
    <button
      v-for="a in activities" :key="a" role="radio" :aria-checked="!unsent && a === atSite"
      :class="[a, { unsent: a === unsent }]" :data-testid="`status-${a}`"
      :data-always="a === 'needs_support' ? 'help' : undefined" @click="choose(a)"
    >
      {{ words.status[a] }}<small v-if="a === unsent">{{ words.box.title }}</small>
    </button>
  </div>
  <p v-if="support" class="support" role="status" data-testid="support-state">{{ support }}</p>
</template>
