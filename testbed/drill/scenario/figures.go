package scenario

// Figures returns the figures of a played scenario with their meanings, for people.
func Figures() map[string]string {
	return map[string]string{
		"messages":                "写下并得到确认的消息（条）",
		"lost":                    "丢失的消息（条）",
		"doubled":                 "重复的消息（条）",
		"out_of_order":            "恢复后晚于次要消息到达的紧急消息（条）",
		"still_owed":              "仍未被对方确认的记录（条）",
		"flash_ms_p50":            "特急消息到达对方，中位（毫秒）",
		"carry_s":                 "人工携带文件往返一次（秒）",
		"photos":                  "发送的照片（张）",
		"photos_arrived":          "到达所有站点的照片（张）",
		"photos_lost":             "未送达的照片（张）",
		"bursts":                  "话音段（段）",
		"bursts_lost":             "未送达的话音段（段）",
		"bursts_late":             "恢复后补收的话音段（段）",
		"bursts_doubled":          "重复的话音段（段）",
		"access_ms_p50":           "按键到准许发言，中位（毫秒）",
		"access_ms_p95":           "按键到准许发言，95 %（毫秒）",
		"calls_refused":           "未能发言的按键（次）",
		"write_ms_p95":            "本地消息确认时间，95 %（毫秒）",
		"merge_s":                 "恢复后各站点一致（秒）",
		"caught_up_s":             "恢复后补齐全部记录（秒）",
		"recordings_share":        "录音补传占用链路的最大份额",
		"recordings_s":            "恢复后补齐录音（秒）",
		"alarms_ringing":          "恢复后仍在响的告警（条）",
		"alarms_wrong":            "恢复后状态不符的告警（条）",
		"phones_deaf":             "没有听到本地话音的电话（部）",
		"roll_called":             "点名呼叫的电话（部）",
		"roll_minutes":            "点名用时（分钟）",
		"roll_wrong":              "点名结果与实际不符的电话（部）",
		"whole_again_s":           "从备份恢复后补齐（秒）",
		"restart_s":               "来电后自动恢复服务（秒）",
		"caught_up_cpu_s":         "补齐期间全部服务器的处理器时间（秒）",
		"entries_per_s":           "补齐速度（条/秒）",
		"groups_without_an_owner": "归属站点说法不一的通话组（个）",
	}
}

// waits returns the states that an event can wait for, each with its figure.
func waits() map[string]string {
	return map[string]string{"merged": "merge_s", "caught up": "caught_up_s", "recordings": "recordings_s", "everything": "whole_again_s"}
}
