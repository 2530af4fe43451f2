<script setup lang="ts">
import { computed } from 'vue'
import { useRecord } from '../record/store'
import { useSession } from '../session/store'
import type { Num } from '../wire/types'

/** During an exercise: says whether a message will be marked, and lets a dispatcher send it as real. */
const props = defineProps<{ to: Num[] }>()
const chosen = defineModel<boolean>()
const [record, session] = [useRecord(), useSession()]
const isOnlyRecipient = (unit: Num) => props.to.length === 1 && unit === props.to[0]
/** The server never marks a message from a person with a real alert, or to that person alone. */
const aboutRealAlert = computed(() => [...record.alerts.values()].some((a) =>
  a.state !== 'cleared' && !a.exercise && (a.unit === session.unit || isOnlyRecipient(a.unit))))
</script>

<template>
  <p v-if="session.site?.exercise" class="row" data-testid="real-choice">
    <b v-if="chosen || aboutRealAlert" class="bad">{{ $t('exercise.message_real') }}</b>
    <b v-else class="warn">{{ $t('exercise.message_marked') }}</b>
    <label v-if="!aboutRealAlert && session.has('talk_anywhere')" class="inline">
      <input v-model="chosen" type="checkbox" data-testid="message-real" />{{ $t('exercise.send_real') }}
    </label>
  </p>
</template>
