@echo off
rem Starts raftctl on Windows. In a clone, the first run builds the jar.
rem
rem   RAFTCTL_JAVA_HOME   the Java to use (else JAVA_HOME, else the one in PATH). If it is older
rem                       than 25, the jar looks for a newer one
rem   RAFTCTL_JAVA_OPTS   more options for java
setlocal DisableDelayedExpansion
set "raftctl_jar=%~dp0raftctl.jar"
set "raftctl_java=java.exe"
if exist "%JAVA_HOME%\bin\java.exe" set "raftctl_java=%JAVA_HOME%\bin\java.exe"
if defined RAFTCTL_JAVA_HOME set "raftctl_java=%RAFTCTL_JAVA_HOME%\bin\java.exe"
if exist "%raftctl_java%" goto found
if defined RAFTCTL_JAVA_HOME goto no_java
for %%j in (java.exe) do if not "%%~$PATH:j"=="" set "raftctl_java=%%~$PATH:j"
if not exist "%raftctl_java%" goto no_java

:found
if exist "%raftctl_jar%" goto run
if not exist "%~dp0..\pom.xml" goto no_source
echo raftctl: building raftctl, once ... 1>&2
setlocal
if defined RAFTCTL_JAVA_HOME set "JAVA_HOME=%RAFTCTL_JAVA_HOME%"
set "raftctl_maven=%~dp0..\mvnw.cmd"
for %%m in (mvn.cmd) do if not "%%~$PATH:m"=="" set "raftctl_maven=%%~$PATH:m"
rem Maven must not read our standard input.
call "%raftctl_maven%" -B -q -f "%~dp0..\pom.xml" "-Dmaven.test.skip=true" package >"%~dp0build.log" 2>&1 <nul
endlocal
if not exist "%raftctl_jar%" goto no_build
del "%~dp0build.log"

:run
"%raftctl_java%" -XX:-UsePerfData -XX:+DisplayVMOutputToStderr %RAFTCTL_JAVA_OPTS% -jar "%raftctl_jar%" %*
exit /b %errorlevel%

:no_java
echo raftctl: needs a Java 25 or newer and found none: set RAFTCTL_JAVA_HOME to its folder, or install one with: winget install EclipseAdoptium.Temurin.25.JDK 1>&2
exit /b 6

:no_source
echo raftctl: "%raftctl_jar%" is missing, and there is no source tree to build it from 1>&2
exit /b 6

:no_build
type "%~dp0build.log" 1>&2
echo raftctl: the build failed; its output, above, is kept in "%~dp0build.log" 1>&2
exit /b 6
