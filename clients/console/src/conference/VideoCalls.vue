<script setup lang="ts">
import { computed } from 'vue'
import { videoAction } from '../calls/actions'
import { lacksParty, whyAlone } from '../calls/alone'
import { useCalls } from '../calls/store'
import { hasVideo } from '../calls/video'
import VideoNotes from '../calls/VideoNotes.vue'
import ActionButton from '../queue/ActionButton.vue'
import { useSession } from '../session/store'
import type { Num } from '../wire/types'

/** The video calls in a conference. Each gets only the source that is chosen for it, not the conference's pictures. */
const props = defineProps<{ group: Num }>()
const [calls, session] = [useCalls(), useSession()]
const shown = computed(() => calls.list.filter((c) => c.group === props.group && c.state === 'in_group' && c.video))
</script>

<template>
  <div v-for="c in shown" :key="c.id" class="row" :data-testid="`conference-video-${c.id}`">
    <b>{{ calls.partyOf(c) }}</b>
    <span v-if="lacksParty(c)" class="bad" role="alert">{{ $t(whyAlone(c)) }}</span>
    <VideoNotes :call="c" />
    <ActionButton v-if="hasVideo(c) && session.has('admit_call')" :action="{ ...videoAction(c), label: $t('conference.choose_sent') }" />
  </div>
</template>
