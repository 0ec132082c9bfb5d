@echo off
rem Starts the raftify CLI with the Java in JAVA_HOME, or else on PATH. JAVA_OPTS holds extra JVM options.
setlocal DisableDelayedExpansion

set "JAVA_EXE=java.exe"
if defined JAVA_HOME goto home
where /q java.exe && goto run
goto missing

:home
set "JAVA_EXE=%JAVA_HOME:"=%\bin\java.exe"
if exist "%JAVA_EXE%" goto run

:missing
echo Cannot start raftify: "%JAVA_EXE%" was not found. Set JAVA_HOME to an installation of Java 25 or later. 1>&2
exit /b 1

:run
"%JAVA_EXE%" -XX:TieredStopAtLevel=1 %JAVA_OPTS% -jar "%~dp0..\lib\raftify-cli.jar" %*
exit /b %ERRORLEVEL%
