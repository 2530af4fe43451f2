<script setup lang="ts">
import { computed } from 'vue'
import { play, replay } from '../../journal/player'
import FileWays from '../../thin/FileWays.vue'
import Icon from '../../ui/Icon.vue'
import { stamp } from '../../ui/time'
import type { Summary } from '../../wire/types'
import DrillMark from '../DrillMark.vue'
import { useFeed } from '../feed'
import FileLink from '../FileLink.vue'
import SentMarks from '../SentMarks.vue'
import { words } from '../words'
import ChatAvatar from './ChatAvatar.vue'
import type { Entry } from './entries'
import { useChats } from './store'
import { authorOf, seconds, textOf } from './summary'

/** One bubble of a history. */
const props = defineProps<{ entry: Entry; summary?: Summary; followed?: boolean }>()
const [feed, chats] = [useFeed(), useChats()]
const m = computed(() => props.entry.message)
const urgent = computed(() =>
  props.entry.burst?.emergency || (!props.entry.mine && m.value && m.value.precedence !== 'routine'))
/** A photo or a voice note needs no word that says what it is. */
const text = computed(() => {
  const [all, { photo_text, voice_text }] = [textOf(props.entry), words.value.write]
  return m.value?.attachments?.length && [photo_text, voice_text].includes(all) ? '' : all
})
/** Once a dispatcher has read a message to the duty room, an empty position is no failure. */
const shownSummary = computed(() => {
  const s = props.summary
  const arrived = (m.value?.plea ?? m.value?.unclear)?.read_by
  const onlyVacant = s?.unreached.every((x) => x.reason === 'vacant') && !s.more
  return s && arrived && onlyVacant ? { ...s, unreached: [], people: { ...s.people, unreachable: 0 } } : s
})
const isPlayed = computed(() => replay.id === props.entry.id)
</script>

<template>
  <div class="entry" :class="{ mine: entry.mine }">
    <ChatAvatar v-if="!entry.mine" kind="person" :name="authorOf(entry)" />
    <small class="dim">{{ entry.mine ? '' : authorOf(entry) }} {{ stamp(entry.at).slice(0, -3) }}</small>
    <article v-if="m" :class="{ mine: entry.mine, flash: urgent }" :data-testid="`message-${m.id}`">
      <p><DrillMark :drill="!!m.exercise" />{{ text }}</p>
      <p v-if="feed.exerciseOver(m)" class="dim" data-testid="exercise-over">{{ words.urgent.exercise_over }}</p>
      <FileLink v-for="a in m.attachments ?? []" :key="a.hash" :file="a" />
      <p v-if="m.vouch" :class="m.vouch.refuted ? 'warn' : 'dim'" data-testid="vouch">
        {{ words.write[m.vouch.refuted ? 'refuted' : 'vouched'](m.vouch.name) }}
      </p>
      <p v-if="m.passed_on && entry.mine" class="warn" data-testid="passed-on">{{ words.write.passed_on }}</p>
      <p v-if="(m.plea ?? m.unclear)?.read_by && entry.mine" class="good"><b>✓ {{ words.write.seen }}</b></p>
    </article>
    <article v-else-if="entry.burst" :class="{ mine: entry.mine, flash: urgent, fresh: chats.fresh.has(entry.id) }">
      <button
        class="speech" data-testid="speech" :aria-label="text" :aria-pressed="isPlayed && replay.playing"
        :style="{ minWidth: `${Math.min(11, 3.5 + entry.burst.duration_ms / 4000)}rem` }"
        @click="play(entry.burst, 0, () => feed.hear(entry.id))"
      >
        <DrillMark v-if="entry.burst.exercise || urgent" :drill="!!entry.burst.exercise" />
        <Icon :name="isPlayed && replay.playing ? 'stop' : 'waves'" />{{ seconds(entry.burst.duration_ms) }}
      </button>
      <small v-if="isPlayed && replay.failed" class="bad">{{ words.talk.not_played }}</small>
    </article>
    <article v-else :class="{ mine: entry.mine }" data-testid="past-call">
      <p :class="{ bad: !entry.call?.answered }">
        <DrillMark v-if="entry.call?.exercise" drill /><Icon name="phone" /> {{ text }}
      </p>
    </article>
    <SentMarks v-if="m && entry.mine" :summary="shownSummary" :followed="followed" />
    <FileWays v-if="m?.attachments?.length && entry.mine && followed" class="marks" :message="m.id" :sent="m.at" />
  </div>
</template>
