<script setup lang="ts">
import { computed, shallowRef } from 'vue'
import { markedTitle } from '../plans/marked'
import { attempt } from '../ui/fault'
import Icon from '../ui/Icon.vue'
import BoardList from '../warnings/BoardList.vue'
import PersonDialog from '../warnings/PersonDialog.vue'
import { useWarnings } from '../warnings/store'
import type { Notice, Recipient } from '../wire/types'

/** A warning or call list on the working screen. Overdue people can be called and ticked off here. */
const props = defineProps<{ notice: Notice }>()
const warnings = useWarnings()
const tally = computed(() => warnings.tallyOf(props.notice.id))
const unreached = computed(() => warnings.unreachedOf(props.notice))
const opened = shallowRef<{ person: Recipient; takes: boolean }>()
const show = () =>
  attempt(() => warnings.show(props.notice.id, props.notice.kind === 'call_list' ? 'callboard' : 'warnings'))
</script>

<template>
  <article class="panel col" :class="`tint-${notice.colour}`" :data-testid="`task-${notice.id}`">
    <div class="row">
      <Icon name="horn" /><b class="grow">{{ markedTitle(notice) }}</b>
      <button class="small" @click="show">{{ $t('ui.show') }}</button>
    </div>
    <small class="row">
      {{ $t('tasks.delivered', { n: tally.delivered, all: tally.listed }) }}
      {{ notice.listed || notice.watched ? '' : $t('warnings.listing') }}
      <b v-if="tally.to_call" class="warn">{{ $t('situation.to_call', { n: tally.to_call }) }}</b>
      <b v-if="unreached" class="bad">{{ $t('tasks.unreachable', { n: unreached }) }}</b>
    </small>
    <BoardList
      v-if="tally.overdue" :notice="notice" list="overdue" @open="(person, takes) => opened = { person, takes }"
    />
    <PersonDialog v-if="opened" :notice="notice" v-bind="opened" @close="opened = undefined" />
  </article>
</template>

<style scoped>
article { gap: var(--space-1); padding: var(--space-2); border-left: .3rem solid var(--tint); }
article .list { max-height: 14rem; border: 0; }
</style>
